import { testRebuilds } from './rebuild-quorum-cases.js'

testRebuilds('4.4.0')
