import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { inMemory, OPTIONS } from './environment.js'
import { namedCasesOf } from './named-cases.js'
import { lineOf, violationsText } from './report.js'
import { SETUPS } from './setups.js'
import { Trial } from './trial.js'

// Real brokers of each version judge what the program says and does on a fixed sample of damaged disks.

const CONTROLS = ['healthy-clean', 'healthy-unclean']

const SAMPLE: Readonly<Record<string, readonly string[]>> = {
  '4.4.0-only-two': [
    'metadata-gone',
    'metadata-hole',
    'future-only',
    'offsets-go-back',
    'zero-tail',
    'copied-segment',
    'stray-left-open',
    'padded-time-index',
    '1',
    '2',
  ],
  '4.4.0-only-nested': ['lost-and-found'],
  '4.4.0-only-one-tiered': ['tiered-epochs'],
  '3.9.2-broker-two-controller': [
    'old-topic-beside',
    'old-topic-instead',
    'other-owner',
    'foreign-disk',
    'unmounted',
    '1',
    '2',
  ],
  '3.6.2-broker-one-separate': ['unknown-topic-id', '1', '2'],
  '3.9.2-zookeeper-one-link': ['no-meta', '1', '2'],
  '2.8.2-zookeeper-two': ['no-meta', '1', '2'],
}

describe.each(Object.entries(SAMPLE))('Kafka agrees with the program on %s', (name, seeds) => {
  const setup = SETUPS.find((one) => one.name === name)!
  // A case that changes an owner fits only under root.
  const fitting = seeds.filter((seed) => /^\d+$/.test(seed) || namedCasesOf(setup).includes(seed))
  let trial: Trial
  beforeAll(async () => {
    trial = await inMemory(() => Trial.open(setup, OPTIONS))
  })
  afterAll(() => trial?.close())

  test.each([...CONTROLS, ...fitting])('in case %s', async (seed) => {
    const line = lineOf(await trial.run(trial.caseOf(seed)), 0)
    expect(line.violations, violationsText(line)).toEqual([])
  })
})
