import { describe } from 'vitest'
import { testBlackouts } from './blackout-cases.js'

describe('three combined nodes of 4.4.0 lose power', () => {
  testBlackouts({ version: '4.4.0', metadataInLogDir: true })
})
