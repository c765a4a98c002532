import { testRebuilds } from './rebuild-quorum-cases.js'

testRebuilds('3.9.2')
