import { expect, it } from 'vitest'
import { createKeyDecoder } from '../../../../src/console/engine/keys/decode.js'

it.each([
  ['\x1b]11;rgb:1414/1818/1f1f\x07', 'dark'],
  ['\x1b]11;rgb:0000/2b2b/3636\x1b\\', 'dark'],
  ['\x1b]11;rgb:fd/f6/e3\x1b\\', 'light'],
  ['\x1b]11;rgba:ffff/ffff/ffff/0000\x07', 'light'],
])('the answer %j is a %s background and no key, wherever the line splits it', (answer, expected) => {
  for (let at = 0; at <= answer.length; at += 1) {
    const reported: string[] = []
    const decoder = createKeyDecoder({ onBackground: (background) => reported.push(background) })
    const events = [`j${answer.slice(0, at)}`, `${answer.slice(at)}k`].flatMap((part) =>
      decoder.push(Buffer.from(part)),
    )
    expect(events).toMatchObject([{ key: 'j' }, { key: 'k' }])
    expect(reported).toEqual([expected])
  }
})
