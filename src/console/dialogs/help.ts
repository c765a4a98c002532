import { type Document, type Fact, facts, sentences } from '../../views/document.js'
import type { Place } from '../model/console-data.js'
import { KEYS } from '../terminal/keys.js'

export function helpDocument({ lesson }: Place): Document {
  return [
    ...sentences([lesson && `This demo: ${lesson}`], 'key'),
    { sentence: 'Press r to recover. Nothing is written to the cluster until you have typed a confirmation.' },
    { sentence: 'DANGER means that records can be lost at any moment, until its step is done.' },
    { line: '' },
    ...facts(...KEYS.map(({ label, meaning }): Fact => [label, meaning])),
    { line: '' },
    ...facts(
      [
        'truncated',
        'Removed from a log because the new leader lacks it. The steps save it first, if they can read it.',
      ],
      ['replayed', 'Appended to its partition again, at a new offset.'],
      ['lost', 'Truncated without being saved, or on no disk any more.'],
    ),
  ]
}
