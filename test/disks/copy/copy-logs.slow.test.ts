import { describe } from 'vitest'
import { copyCases, undoCases } from './cases.js'
import { place } from './places.js'

describe.runIf(process.platform === 'linux')('on this machine', () => {
  describe('a copy', () => copyCases(place(null)))
  describe('an undo', () => undoCases(place(null)))
})
