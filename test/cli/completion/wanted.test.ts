import { describe, expect, it } from 'vitest'
import { partitionNames } from '../../../src/cli/completion/cluster-names.js'
import { typedWords, wantedAt, wordsOf } from '../../../src/cli/completion/wanted.js'
import type { CommandContext } from '../../../src/cli/process/context.js'
import { kafkaRecovery } from '../../../src/cli/programs/kafka-recovery.js'
import { kafkaUncleanRecovery } from '../../../src/cli/programs/kafka-unclean-recovery.js'

const context = {} as CommandContext
const recovery = wordsOf(kafkaRecovery(context, () => {}))
const unclean = wordsOf(kafkaUncleanRecovery(context, () => {}))
const wanted = (line: string, program = recovery) => wantedAt(program, line.split(' ').slice(1))
const offers = (line: string, program = recovery) => wanted(line, program).offers.map(({ word }) => word)

describe('where a word is being typed', () => {
  it('commands are offered, with what they do, and options after a dash', () => {
    expect(wanted('kafka-recovery st').offers).toEqual([
      { word: 'status', description: expect.stringMatching(/^show what is wrong/) },
    ])
    expect(offers('kafka-recovery profiles re')).toEqual(['remove'])
    expect(offers('kafka-recovery status --until')).toEqual(['--until-healthy'])
    expect(offers('kafka-unclean-recovery --show', unclean)).toEqual(['--show-replica-info'])
  })

  it('options are offered at once where a command takes nothing else', () => {
    expect(offers('kafka-recovery log-dirs ')).toContain('--bootstrap-server')
    expect(offers('kafka-recovery plan ')).toEqual([])
  })

  it.each([
    ['kafka-recovery plan ', 'partition'],
    ['kafka-recovery replicas orders-1 ', 'partition'],
    ['kafka-recovery elect --leader ', 'partition'],
    ['kafka-recovery repair --broker ', 'broker'],
    ['kafka-recovery plan --prefer-broker ', 'broker'],
    ['kafka-recovery salvage show saved --topic ', 'topic'],
    ['kafka-recovery salvage produce saved --to ', 'topic'],
    ['kafka-recovery status --profile ', 'profile'],
    ['kafka-recovery declare --broker ', 'broker'],
    ['kafka-recovery recover --step ', 'any'],
    ['kafka-recovery profiles remove ', 'profile'],
    ['kafka-recovery profiles set ', 'profile'],
    ['kafka-recovery profiles set prod --unset ', 'words'],
    ['kafka-recovery elect --plan ', 'file'],
    ['kafka-recovery elect --salvage ', 'dir'],
    ['kafka-recovery salvage show ', 'dir'],
    ['kafka-recovery plan --strategy ', 'words'],
  ])('%s wants: %s', (line, kind) => {
    expect(wanted(line).values.kind).toBe(kind)
  })

  it('how to connect is found before and behind the command, also in one word', () => {
    const { given, values, prefix, before } = wanted(
      'kafka-recovery --profile prod status --bootstrap-server=a:1 --profile=x',
    )
    expect([...given]).toEqual([
      ['--profile', ['prod']],
      ['--bootstrap-server', ['a:1']],
    ])
    expect({ values, prefix, before }).toEqual({ values: { kind: 'profile' }, prefix: 'x', before: '--profile=' })
  })
})

describe('typed words', () => {
  it('are joined where bash breaks them, and mean what the shell makes of them', () => {
    const env = { SERVERS: 'a:1,b:2', HOME: '/home/me' }
    expect(typedWords(['--bootstrap-server', 'a', ':', '9092', '--strategy', '=', 'r'], env)).toEqual([
      '--bootstrap-server',
      'a:9092',
      '--strategy=r',
    ])
    expect(typedWords(['$SERVERS', '"$SERVERS"', '$NONE', '~/plan', "'x", ''], env)).toEqual([
      'a:1,b:2',
      'a:1,b:2',
      '',
      '/home/me/plan',
      'x',
      '',
    ])
  })
})

describe('partitions that are offered', () => {
  const topics = {
    orders: { partitions: 12, offline: [3] },
    'orders-1': { partitions: 2, offline: [] },
    payments: { partitions: 300, offline: [] },
    points: { partitions: 1, offline: [] },
  }

  it('are those without a leader; others where none of them fits', () => {
    expect(partitionNames({ topics }, '')).toEqual(['orders-3'])
    expect(partitionNames({ topics }, 'orders-1')).toEqual([
      'orders-1',
      'orders-10',
      'orders-11',
      'orders-1-0',
      'orders-1-1',
    ])
  })

  it('are named by their topic first where they are many', () => {
    expect(partitionNames({ topics }, 'p')).toEqual(['payments-', 'points-'])
    expect(partitionNames({ topics }, 'payments-')).toHaveLength(300)
  })
})
