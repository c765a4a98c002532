import { dirname, join } from 'node:path'
import { parseSync } from 'rolldown/utils'
import { expect, test } from 'vitest'
import { parseBelow } from './imports.js'

// Follows every write from the call that makes it up through the top-level declarations that lead to it. The trail
// must end in the driver, which refuses, confirms and journals.

/** The methods of a cluster that send a request which writes. */
const CLUSTER_WRITES = [
  'abortTransaction',
  'addVoter',
  'alterThrottles',
  'alterUncleanOverrides',
  'cancelMoves',
  'commitOffsets',
  'deleteRecords',
  'elect',
  'produce',
  'reorder',
  'unregisterBroker',
]

/** `writerOf` gives a shell that may change a host, and `perform` makes a supervisor's change or a named step. */
const WRITING_METHODS = new Set([...CLUSTER_WRITES, 'writerOf', 'perform'])

/** These write through an object of `PROVIDERS` or to a log directory on this machine, or run the operator's commands. */
const WRITING_FUNCTIONS = [
  'src/disks/copy/held-dirs.ts withHold',
  'src/salvage/produce/produce.ts produceSaved',
  'src/recovery/drive/nodes/watched-command.ts runWatchedCommand',
]

/** The driver's two entries, with the named steps that only it performs. */
const DRIVER = /^src\/recovery\/drive\/(driver\.ts Driver$|named\/)/

/** The assessment is pure, as layers.test.ts shows. Its `elect` plays an election on a forecast. */
const PURE = 'src/assessment/'

/** These build the objects that have the writing methods. Readers use the same objects. */
const PROVIDERS = /^src\/(kafka\/|simulator\/|hosts\/|disks\/copy\/host-machine|salvage\/produce\/target\.)/

/** Where a write must not begin. */
const CALLERS = /^src\/(cli|console|views|recovery\/(?!drive))/

interface Node {
  readonly type?: string
  readonly [key: string]: unknown
}

function* nodesOf(value: unknown): Generator<Node> {
  if (typeof value !== 'object' || value === null) return
  yield value as Node
  for (const child of Object.values(value)) yield* nodesOf(child)
}

const nameOf = (node: unknown): string => (node as { name?: string } | undefined)?.name ?? ''

/** Each top-level declaration as `PATH NAME`, with those that it names, and whether it calls a writing method. */
function declarationsIn(path: string, text: string) {
  const { program, module } = parseSync(path, text, { lang: path.endsWith('x') ? 'tsx' : 'ts' })
  const imported = new Map(
    module.staticImports.flatMap(({ moduleRequest, entries }) => {
      const file = join(dirname(path), moduleRequest.value).replace(/\.js$/, '.ts')
      return entries.map(
        ({ localName, importName, isType }) => [localName.value, isType ? '' : `${file} ${importName.name}`] as const,
      )
    }),
  )
  return program.body.flatMap((statement) => {
    if (statement.type === 'ImportDeclaration') return []
    const nodes = [...nodesOf(statement)]
    const declared = nodes.find(({ id }) => id != null)
    if (declared === undefined || declared.type?.startsWith('TS')) return []
    const names = nodes.filter(({ type }) => type === 'Identifier').map(nameOf)
    return {
      key: `${path} ${nameOf(declared.id)}`,
      uses: new Set(names.map((name) => imported.get(name) ?? `${path} ${name}`)),
      writes: nodes.some(
        ({ type, callee }) => type === 'CallExpression' && WRITING_METHODS.has(nameOf((callee as Node).property)),
      ),
    }
  })
}

const sources = parseBelow('src')
const declarations = [...sources].flatMap(([path, { text }]) =>
  PROVIDERS.test(path) || path.startsWith(PURE) ? [] : declarationsIn(path, text),
)

/** The declarations outside the driver's folder that reach a write without the driver, each with its trail to the write. */
function bypassesIn(all: typeof declarations): Record<string, string> {
  const trails = new Map(
    all.flatMap(({ key, writes }) => (writes || WRITING_FUNCTIONS.includes(key) ? [[key, key]] : [])),
  )
  for (const [writer, trail] of trails) {
    if (DRIVER.test(writer) || CALLERS.test(writer)) continue
    for (const { key, uses } of all) if (uses.has(writer) && !trails.has(key)) trails.set(key, `${key} > ${trail}`)
  }
  return Object.fromEntries([...trails].filter(([key]) => CALLERS.test(key)))
}

test('only the driver writes to a cluster or a host', () => {
  expect(bypassesIn(declarations)).toEqual({})
})

test.each([
  ['a request', '', 'cluster.deleteRecords(1, [], 0)'],
  ['a shell', '', "disks.writerOf(1).run('true')"],
  ['a named step', '', 'step.perform(operator)'],
  ['an election', "import { runElection } from '../recovery/drive/perform/election.js'", 'runElection()'],
  ['a replay', "import { produceSaved as send } from '../salvage/produce/produce.js'", 'send()'],
  ['a restore', "import { restoreReplicaOrder } from '../election/restore/restore.js'", 'restoreReplicaOrder()'],
  ['a hold', "import { performChange } from '../recovery/drive/nodes/perform-change.js'", 'performChange()'],
  ['a remedy', "import { applyRemedy } from '../disks/remedy/remedy.js'", 'applyRemedy()'],
  ['the undo of a remedy', "import { undoRemedy } from '../disks/remedy/undo.js'", 'undoRemedy()'],
  ['a copy', "import { copyLogs } from '../disks/copy/copy-logs.js'", 'copyLogs()'],
  ['the undo of a copy', "import { undoCopy } from '../disks/copy/undo-copy.js'", 'undoCopy()'],
])('a command that makes %s by itself is found', (_, imports, call) => {
  const added = declarationsIn('src/cli/new.ts', `${imports}\nexport const command = () => ${call}`)
  expect(Object.keys(bypassesIn([...declarations, ...added]))).toContain('src/cli/new.ts command')
})

test('every request that writes has its method in the list', () => {
  const requests = [...sources].filter(
    ([path, { text }]) => path.includes('/protocol/rpc/') && text.includes('writes: true'),
  )
  // AlterPartitionReassignments has two methods. No method sends InitProducerId.
  expect(requests.map(([path]) => path.replace(/.*\//, '')).sort()).toEqual([
    'alter-partition-reassignments.ts',
    'delete-records.ts',
    'elect-leaders.ts',
    'incremental-alter-configs.ts',
    'init-producer-id.ts',
    'offset-commit.ts',
    'produce.ts',
    'raft-voters.ts',
    'unregister-broker.ts',
    'write-txn-markers.ts',
  ])
  const connect = sources.get('src/kafka/cluster/connect.ts')!.text
  for (const method of CLUSTER_WRITES) expect(connect).toContain(` ${method}: `)
})
