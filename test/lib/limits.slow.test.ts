import { readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { scenarioNamed } from '../../src/cli/tasks/scenario-file.js'
import { parseElectFile } from '../../src/election/files/elect-file.js'
import { parsePartitionFile } from '../../src/election/files/partition-file.js'
import { parsePartitionList } from '../../src/election/files/partition-list.js'
import { readInputFile } from '../../src/lib/files/input-file.js'
import { LIMITS } from '../../src/lib/limits.js'
import { readLimitedSync } from '../../src/lib/read-limited.js'
import { readStrictJson } from '../../src/lib/strict-json.js'
import { bytesText } from '../../src/lib/text/bytes.js'
import { count } from '../../src/lib/text/wording.js'
import { connectionOf, problemsOf, temporaryFolder } from '../kafka/config/command-configs.js'

/** A sparse file: it takes no room. */
function fileOf(bytes: number): string {
  const path = join(temporaryFolder(), 'large')
  writeFileSync(path, '')
  truncateSync(path, bytes)
  return path
}

const TOO_MANY = 'more than 2,000,000 partitions, the limit for one file: split it'

describe('size', () => {
  test('a document is refused by its size', async () => {
    const path = fileOf(LIMITS.documentBytes + 1)
    await expect(readInputFile(path)).rejects.toThrow(`${path}: is larger than 512 MiB, the limit for this input`)
  })

  test('a small file is read up to its limit, and an endless one no further', () => {
    expect(readLimitedSync(fileOf(70_000), 70_000)).toHaveLength(70_000)
    expect(() => readLimitedSync(fileOf(70_001), 70_000)).toThrow('is larger than')
    expect(() => readLimitedSync('/dev/zero', 70_000)).toThrow('is larger than')
  })

  test.each([
    [['#'.repeat(LIMITS.propertiesBytes)], /^client\.properties is larger than 1\.0 MiB.*--command-config/],
    [['security.protocol=SSL', 'ssl.truststore.location=/dev/zero'], /ssl\.truststore\.location.*larger than 16 MiB/],
    [
      [
        'config.providers=file',
        'config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider',
        // biome-ignore lint/suspicious/noTemplateCurlyInString: Kafka's placeholder
        'client.id=${file:/dev/zero:id}',
      ],
      /file \/dev\/zero is larger than 1\.0 MiB/,
    ],
  ])('properties and the files that they name, case %#', async (lines, message) => {
    expect(await problemsOf(connectionOf(lines))).toEqual([expect.stringMatching(message)])
  })
})

// Each JSON input ends with a fault that parsing would report instead: the limit is checked before a value is built.
describe('count and nesting are checked before parsing', () => {
  const entry = (partitions: number): string => `{"topic":"a","partitions":[${'0,'.repeat(partitions - 1)}0]}`
  const document = (...entries: string[]): Buffer => Buffer.from(`{"partitions": [${entries.join(',')}] oops}`)
  const half = LIMITS.partitions / 2

  test('partitions are summed over topics, and the limit itself is allowed', () => {
    expect(() => parsePartitionFile(document(entry(half), entry(half)), 'f')).toThrow('not JSON')
    expect(() => parsePartitionFile(document(entry(half), entry(half + 1)), 'f')).toThrow(TOO_MANY)
  })

  test('the entries of a plan count, the lists inside them and text in strings do not', async () => {
    const entries = `${'{},'.repeat(LIMITS.partitions - 1)}{"replicas":[1,2,3],"reason":"\\",,,[["}`
    await expect(parseElectFile(document(entries), 'f')).rejects.toThrow('not JSON')
    await expect(parseElectFile(document(entries, '{}'), 'f')).rejects.toThrow(TOO_MANY)
  })

  test.each([
    ['lines', 'a-0\n', `line ${LIMITS.partitions + 1}`],
    ['words', 'a-0,', 'line 1'],
    ['describe output', 'Topic: a Partition: 0 Leader: 1\n', `line ${LIMITS.partitions + 1}`],
  ])('a text list: %s', (_name, piece, line) => {
    const list = Buffer.from(piece.repeat(LIMITS.partitions + 1))
    expect(() => parsePartitionList(list, 'f')).toThrow(`f: ${line}: ${TOO_MANY}`)
  })

  test('values', () => {
    expect(() => readStrictJson(Buffer.from(`[${'0,'.repeat(LIMITS.values)}`), 'f')).toThrow(
      'more than 50,000,000 values',
    )
  })

  test('nesting', () => {
    const nested = (levels: number): Buffer => Buffer.from(`\n${'['.repeat(levels)}oops`)
    expect(() => parsePartitionFile(nested(LIMITS.nesting), 'f')).toThrow('not JSON')
    expect(() => parsePartitionFile(nested(LIMITS.nesting + 1), 'f')).toThrow('f: line 2, column 65: nested deeper')
  })
})

describe('a scenario is refused before its cluster is generated', () => {
  function scenario(brokers: number, topics: number, replicationFactor: number): ReturnType<typeof scenarioNamed> {
    const path = join(temporaryFolder(), 'large.json')
    const contents = {
      clusterId: 'SIMULATED-large',
      brokers: Array.from({ length: brokers }, (_, id) => ({ id, logDirs: ['/data'] })),
      topics: Array.from({ length: topics }, (_, n) => ({ name: `t${n}`, partitionCount: 500_000, replicationFactor })),
    }
    writeFileSync(path, JSON.stringify(contents))
    return scenarioNamed(path)
  }

  test.each([
    [3, 5, 3, 'has 2,500,000 partitions, and the limit is 2,000,000'],
    [30, 1, 30, 'has 15,000,000 replicas, and the limit is 10,000,000'],
    [1001, 1, 1, 'has 1,001 brokers, and the limit is 1,000'],
  ])('%i brokers, %i topics, %i replicas each', async (brokers, topics, factor, message) => {
    await expect(scenario(brokers, topics, factor)).rejects.toThrow(message)
  })

  test('1,000,000 partitions on 100 brokers are taken', async () => {
    expect((await scenario(100, 2, 3)).topics).toHaveLength(2)
  })
})

test('the manual states every limit', () => {
  const page = readFileSync('docs/reference/limits.md', 'utf8')
  for (const [name, limit] of Object.entries(LIMITS)) {
    expect(page, name).toContain(`| ${name.endsWith('Bytes') ? bytesText(limit).replace('.0', '') : count(limit)} `)
  }
})
