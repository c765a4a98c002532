import { posix } from 'node:path'
import { memoize } from 'es-toolkit/function'
import { z } from 'zod'
import { parseJson } from '../lib/json.js'
import { quoted, type Shell } from './shell.js'

/** How a program that may be Kafka is started. The paths are absolute, as its host spells them. */
export const launch = z.object({
  file: z.string(),
  /** The --override settings among `NEEDED_OVERRIDES`. */
  overrides: z.record(z.string(), z.string()),
  cwd: z.string(),
  /** The files that may be its server log, the best first. */
  logs: z.array(z.string()),
  user: z.object({ uid: z.number(), gid: z.number() }).nullable(),
  /** Its systemd unit. */
  unit: z.string().nullable(),
  /** Set if the unit exists to run this program, and starts no other server. */
  isMain: z.literal(true).optional(),
})
export type Launch = Readonly<z.infer<typeof launch>>

/**
 * The settings that differ while a node runs as a controller only. Kafka 3.6 refuses even an empty advertised.listeners
 * on such a node.
 */
export const ROLE_KEYS = ['process.roles', 'listeners', 'advertised.listeners', 'early.start.listeners', 'log.dirs']

/** The overrides that this program needs. All others are dropped as they are read, since they can hold passwords. */
const NEEDED_OVERRIDES: ReadonlySet<string> = new Set([
  ...ROLE_KEYS,
  ...['log.dir', 'metadata.log.dir', 'node.id', 'broker.id', 'zookeeper.connect'],
  ...['controller.quorum.voters', 'controller.quorum.bootstrap.servers'],
  ...['controller.listener.names', 'inter.broker.listener.name'],
  ...['remote.log.storage.system.enable', 'confluent.tier.feature', 'unclean.leader.election.enable'],
])

/**
 * The key under which a hold stores its node's launch in the unit. systemd ignores keys that begin with X-. If the unit
 * runs a wrapper script, nothing else names the node once it is stopped, so a colleague without the state folder could
 * not find it.
 */
export const HELD_LAUNCH_KEY = 'X-KafkaRecoveryLaunch'

const KAFKA_MAIN = /^kafka\.Kafka$|kafka-server-start(\.sh)?$/

async function scriptOutput(shell: Shell, script: string): Promise<string> {
  return String((await shell.run(script, { uses: 'hosts/scripts/launches.sh' })).output)
}

/** Lists the launches of the running Java processes that were given a properties file. @throws HostError */
export async function runningLaunches(shell: Shell): Promise<Launch[]> {
  const launches = (await scriptOutput(shell, 'show_java_processes')).split('\0\x01\0').flatMap((process) => {
    const [cwd = '', stdout, facts = '', ...argv] = process.split('\0')
    const [uid, gid] = [/^Uid:\t\d+\t(\d+)/m, /^Gid:\t\d+\t(\d+)/m].map((line) => Number(line.exec(facts)?.[1]))
    const user = uid !== undefined && gid !== undefined && uid + gid >= 0 ? { uid, gid } : null
    const unit = /:\/system\.slice\/(?:.*\/)?(.+\.service)$/m.exec(facts)?.[1] ?? null
    const found = launchOf(argv, { cwd: cwd || '/', user, unit }, /^LOG_DIR=(.+)/m.exec(facts)?.[1], stdout)
    return found.map((one) => ({ one, isMain: /^MainOfUnit$/m.test(facts) }))
  })
  const isAlone = ({ unit, file }: Launch) => launches.every(({ one }) => one.unit !== unit || one.file === file)
  return launches.map(({ one, isMain }) => (isMain && isAlone(one) ? { ...one, isMain } : one))
}

/** Lists the launches that the systemd units declare, whether they run or not. @throws HostError */
export async function serviceLaunches(shell: Shell): Promise<Launch[]> {
  const units = (await scriptOutput(shell, 'show_units')).split('\0').slice(0, -1)
  // The units of one host mostly share their user and their environment files.
  const ask = memoize((script: string) => scriptOutput(shell, script))
  return (await Promise.all(units.map((text) => launchesOfUnit(ask, text)))).flat()
}

/** @param text the unit's name, and then the lines of its file and its drop-ins */
async function launchesOfUnit(ask: (script: string) => Promise<string>, text: string): Promise<Launch[]> {
  const [unit = ''] = text.split('\n', 1)
  const lines = assignmentsIn(text.replaceAll('%i', /@(.*)\.service$/.exec(unit)?.[1] ?? ''))
  const all = (key: string): string[] => {
    const values = lines.flatMap(([name, value]) => (name === key ? value.replace(/^-/, '') : []))
    // An empty value resets the setting.
    return values.slice(values.lastIndexOf('') + 1)
  }
  const name = all('User').at(-1)
  const [files, ids] = await Promise.all([
    ask(`show_environment_files ${all('EnvironmentFile').map(quoted).join(' ')}`),
    name === undefined ? '' : ask(`show_user_ids ${quoted(name)}`),
  ])
  const environment = new Map([
    ...assignmentsIn(all('Environment').flatMap(wordsOf).join('\n')),
    ...assignmentsIn(files).map(([key, value]) => [key, wordsOf(value).join(' ')] as const),
  ])
  const [uid, gid] = ids.split('\n').map(Number)
  const user = uid === undefined || gid === undefined ? null : { uid, gid }
  const declared = all('ExecStart').flatMap((line) => {
    const words = wordsOf(line.replace(/\$\{?(\w+)\}?/g, (_, key: string) => environment.get(key) ?? `\${${key}}`))
    const argv = words.flatMap((word, at) => (/^-l?c$/.test(words[at - 1] ?? '') ? wordsOf(word) : word))
    const script = argv.find((word) => word.includes('kafka-server-start'))
    const stdout = /(?<!2)>>? ?(\/\S+)/.exec(argv.join(' '))?.[1] ?? all('StandardOutput').at(-1)?.split(':')[1]
    // Without LOG_DIR, Kafka's script logs to a folder of its installation.
    const logDir = environment.get('LOG_DIR') ?? (script && posix.join(script, '../../logs'))
    const found = launchOf(argv, { cwd: all('WorkingDirectory').at(-1) ?? '/', user, unit }, logDir, stdout)
    // Any other program that is given the node's settings may as well be a backup job.
    const servers = argv.filter((word) => KAFKA_MAIN.test(word) || word.includes('zookeeper-server-start'))
    const isMain = all('ExecStart').length === 1 && servers.length === 1 && argv.some((word) => KAFKA_MAIN.test(word))
    return found.map((one): Launch => (isMain ? { ...one, isMain } : one))
  })
  if (declared.some(({ isMain }) => isMain)) return declared
  const held = launch.safeParse(parseJson(all(HELD_LAUNCH_KEY).at(-1) ?? '')).data
  return held?.unit === unit ? [held] : declared
}

function assignmentsIn(text: string): (readonly [key: string, value: string])[] {
  const joined = text
    .replace(/\r\n?/g, '\n')
    .replace(/^\s*[#;].*\n/gm, '')
    .replaceAll('\\\n', ' ')
  return [...joined.matchAll(/^[ \t]*([\w-]+)[ \t]*=(.*)/gm)].map(([, key = '', value = '']) => [key, value.trim()])
}

function wordsOf(line: string): string[] {
  return (line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'))
}

function launchOf(argv: string[], how: Pick<Launch, 'cwd' | 'user' | 'unit'>, logDir = '', stdout = ''): Launch[] {
  const words = argv.filter((word) => word !== '-daemon').flatMap((word) => word.split(/(?<=^--override)=/))
  const after = (before: RegExp): string[] => words.filter((_, at) => before.test(words[at - 1] ?? ''))
  // Vendors have their own main classes. Kafka's tools take the same file, but as the value of an option.
  const [file = after(/^[^-]/).find((word) => /^[^-].*\.properties$/.test(word))] = after(KAFKA_MAIN)
  if (file === undefined) return []
  const needed = after(/^--override$/).flatMap((word) => {
    const [, key = '', value = ''] = /^([^=]*)=(.*)/s.exec(word) ?? []
    return NEEDED_OVERRIDES.has(key) ? [[key, value]] : []
  })
  const dirs = [words.findLast((word) => word.startsWith('-Dkafka.logs.dir='))?.replace(/.*?=/, ''), logDir]
  const logs = dirs.flatMap((dir) => (dir ? posix.resolve(how.cwd, dir, 'server.log') : []))
  const overrides: Launch['overrides'] = Object.fromEntries(needed)
  return [{ ...how, file: posix.resolve(how.cwd, file), overrides, logs: stdout[0] === '/' ? [...logs, stdout] : logs }]
}
