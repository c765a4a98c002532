import { describe } from 'vitest'
import { testBlackouts } from './blackout-cases.js'

describe('three combined nodes of 3.9.2 lose power', () => {
  testBlackouts({ version: '3.9.2', metadataInLogDir: false })
})
