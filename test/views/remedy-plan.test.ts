import { expect, it } from 'vitest'
import { asideFolderOf } from '../../src/disks/log-dir/aside-folder.js'
import { plainText } from '../../src/views/lines.js'
import { remedySummary } from '../../src/views/remedy-plan.js'
import { documentText } from '../../src/views/render.js'

it.each([
  ['usable', /What is moved goes to \/data\/a\.aside\.$/],
  ['otherMount', /goes to \/data\/a\/__cluster_metadata-\d+\. That new folder holds no metadata/],
] as const)('explains the folder for moved files only if it looks like metadata (parent: %s)', (parent, sentence) => {
  const asides = [asideFolderOf('/data/a', parent, new Set())]
  const summary = remedySummary({ dirs: new Map(), findings: [], changes: [], asides })
  expect(documentText(summary, { width: null, all: true }).map(plainText).join(' ')).toMatch(sentence)
})
