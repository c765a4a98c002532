import { describe } from 'vitest'
import { testFaults } from './fault-cases.js'

describe('a broker that starts without some of its logs because of', () => {
  testFaults(({ reaction }) => reaction !== 'exits')
})
