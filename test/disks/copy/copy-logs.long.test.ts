import { describe } from 'vitest'
import { PREFIXES } from '../../hosts/prefixes.js'
import { copyCases, undoCases } from './cases.js'
import { place } from './places.js'

describe.runIf(process.platform === 'linux').each(PREFIXES)('between hosts with %s', (_, prefix) => {
  describe('a copy', () => copyCases(place(prefix)))
  describe('an undo', () => undoCases(place(prefix)))
})
