import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { operatorDocuments } from '../documents.js'
import { textsBelow } from './source-texts.js'

const { texts } = textsBelow('src')
const pages = operatorDocuments.map((at) => ({ at, text: readFileSync(at, 'utf8').replaceAll('\n', ' ') }))

test('no message or page tells the operator to cut a retention, which may delete records and free nothing', () => {
  const advice = /\b(shorten|lower|reduce|decrease)\b[^.,;]{0,30}\bretention/i
  expect([...texts, ...pages].filter(({ text }) => advice.test(text)).map(({ at }) => at)).toEqual([])
})

test('advice to move a folder with records out also says to keep it', () => {
  const advice = texts.filter(({ text }) => /\bmove (the|that) (whole |old |partition's )?folders? out\b/i.test(text))
  expect(advice.length).toBeGreaterThan(3)
  expect(advice.filter(({ text }) => !/\band keep (it|them)\b/.test(text)).map(({ at }) => at)).toEqual([])
})
