import { describe } from 'vitest'
import { testFaults } from './fault-cases.js'

describe('a broker that exits because of', () => {
  testFaults(({ reaction }) => reaction === 'exits')
})
