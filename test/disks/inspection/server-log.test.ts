import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { lastStartInServerLog } from '../../../src/disks/inspection/server-log.js'

// The logs are of real starts, without most INFO entries, repeated entries and stack frames, and with other paths.
// Those of 4.4.0 are written by log4j2, and those of 3.9.2 by reload4j, both in Kafka's own layout.
// The downgrade, probe and reinstall logs are written by slf4j-simple.
const LOGS = new URL('logs/', import.meta.url)
const logOf = (name: string): string => readFileSync(new URL(`${name}.txt`, LOGS), 'utf8')
const causeOf = (log: string) => lastStartInServerLog(log)?.cause
const entry = (text: string): string => `[2026-01-01 10:00:00,000] ${text}\n`
const exit = (error: string): string =>
  `${entry('ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)')}${error}\n`

const CAUSES: Readonly<Record<string, RegExp>> = {
  'bad-setting': /num\.io\.threads.*Correct that setting/,
  checkpoint: /orders-7\/leader-epoch-checkpoint.*That points to a fault/,
  'data-segment': /orders-\d+\/0+\.log.*That points to a fault/,
  downgrade: /Can't read version 4.*A newer Kafka/,
  duplicate: /DUPLICATE_BROKER_REGISTRATION.*Another process has its id/,
  folder: /lost\+found.*That points to a fault/,
  full: /InternalError.*Make room/,
  heap: /Java heap space.*larger heap/,
  inodes: /No space left.*df -i/,
  'io-error': /Input\/output error.*kernel log/,
  'keystore-password': /kafka\/k\.p12.*type and password/,
  lock: /\.lock in \/var\/lib\/kafka\/data.*Stop the process that holds/,
  login: /^Its log has an error about a login; read it there\. Correct its JAAS settings\.$/,
  maps: /Map failed.*vm\.max_map_count/,
  'maps-running': /Map failed.*vm\.max_map_count/,
  'no-jvm': /Could not reserve enough space.*Free memory/,
  'no-keystore': /\/etc\/kafka\/secrets\/broker\.p12.*store's path/,
  'no-quorum': /Start a majority of the controllers/,
  'open-files': /Too many open files.*LimitNOFILE/,
  'other-cluster': /INCONSISTENT_CLUSTER_ID.*Do not edit the id/,
  'other-node': /Stored node id 7 .*meta\.properties"\. That points to a fault/,
  port: /127\.0\.0\.1:39192: Address already in use.*has the port/,
  probe: /stopped from outside while it loaded/,
  reinstall: /but read 4L6g.*give the deployment the id/,
  'read-only': /Read-only file system.*Check the mount/,
}
const FAILED = readdirSync(LOGS).flatMap((folder) =>
  readdirSync(new URL(folder, LOGS))
    .map((file) => file.replace('.txt', ''))
    .flatMap((name) => (name === 'good-start' ? [] : [[`${folder}/${name}`, CAUSES[name]!] as const])),
)
const GOOD = logOf('4.4.0/good-start')
/** Java 25 prints this, and exits with status 1, if SIGTERM arrives while it initializes. */
const SIGNALLED_JVM = `Error occurred during initialization of VM
java.lang.InternalError: Bad level: 2
\tat jdk.internal.misc.VM.initLevel(java.base@25.0.3/VM.java:64)
\tat java.lang.System.initPhase2(java.base@25.0.3/System.java:1941)
`

const TIME = '2026-01-01T10:00:00.123456789Z'
const COLLECTORS: Readonly<Record<string, (line: string) => string>> = {
  journald: (line) => `Jan 01 10:00:00 kafka-1 kafka-server-start.sh[4711]: ${line}`,
  'journald with ISO times': (line) => `2026-01-01T10:00:00+0000 kafka-1 java[4711]: ${line}`,
  "journald's JSON": (line) => JSON.stringify({ PRIORITY: '6', MESSAGE: line }),
  syslog: (line) => `Jan  1 10:00:00 kafka-1 kafka: ${line.replaceAll('\t', '#011')}`,
  'docker --timestamps': (line) => `${TIME} ${line}`,
  'compose --timestamps': (line) => `kafka-1  | ${TIME} ${line}`,
  'kubectl --prefix': (line) => `[pod/kafka-1/kafka] ${line}`,
  CRI: (line) => `${TIME} stdout F ${line}`,
  'json-file': (line) => JSON.stringify({ log: `${line}\n`, stream: 'stdout', time: TIME }),
  'a terminal': (line) => `${line}\r`,
}

describe.each(FAILED)('the log %s', (name, cause) => {
  const log = logOf(name)

  test('gives its root cause, and no secret', () => {
    expect(lastStartInServerLog(log)).toMatchObject({
      cause: expect.stringMatching(cause),
      hasExited: !name.endsWith('running'),
    })
    expect(causeOf(log)).not.toContain('hunter2')
  })

  test('gives the same cause through each log collector', () => {
    for (const [collector, wrap] of Object.entries(COLLECTORS)) {
      expect(causeOf(`${log.trimEnd().split('\n').map(wrap).join('\n')}\n`), collector).toBe(causeOf(log))
    }
  })

  test('counts only if it is the last start attempt', () => {
    for (const [earlier] of FAILED) expect(causeOf(logOf(earlier) + log), earlier).toBe(causeOf(log))
    expect(causeOf(log + GOOD)).toBeNull()
  })

  test('stays the cause if a stop signal has interrupted the next JVM', () => {
    for (const wrap of [(line: string) => line, ...Object.values(COLLECTORS)]) {
      const last = lastStartInServerLog(`${(log + SIGNALLED_JVM).trimEnd().split('\n').map(wrap).join('\n')}\n`)
      expect(last).toMatchObject({ cause: causeOf(log), failureIfRetried: lastStartInServerLog(log)?.failureIfRetried })
    }
  })
})

test('harmless errors are never reported as the cause, whatever their wording', () => {
  expect(GOOD).toContain(' ERROR ')
  const harmless = `${entry('ERROR Error processing append operation')}a.CorruptRecordException: Permission denied\n`
  const waited = entry(
    'INFO Unable to register broker 1 because the controller returned error DUPLICATE_BROKER_REGISTRATION',
  )
  const stopped = entry('INFO App info kafka.server for 1 unregistered')
  for (const log of [GOOD, harmless, GOOD + harmless + stopped, GOOD.replace(/(?<=TO STARTING.*\n)/i, waited)]) {
    expect(causeOf(log)).toBeNull()
  }
  expect(causeOf(GOOD + harmless + exit('a.OddException: x\nCaused by: a.RootException: y'))).toBe(
    'Its log says: "a.RootException: y".',
  )
})

test.each(['duplicate', 'no-quorum', 'other-cluster'])('%s shows while the broker still waits', (name) => {
  const waiting = logOf(`4.4.0/${name}`).split(/.*Shutting down because/)[0]!
  expect(lastStartInServerLog(waiting)).toMatchObject({ hasExited: false, cause: expect.stringMatching(CAUSES[name]!) })
})

test.each([
  'Too many open files',
  'Map failed',
  'Input/output error',
  'No space left on device',
  'Read-only file system',
])('a healthy file is not blamed for %s', (error) => {
  const log = logOf('4.4.0/io-error').replaceAll('Input/output error', error)
  expect(causeOf(log)).toContain(error)
  expect(causeOf(log)).not.toContain('That points to a fault')
})

test.each([
  'a.ConfigException: Invalid value hunter2 for configuration ssl.key.password',
  'a.OddException: The password is wrong\nCaused by: a.ParseException: hunter2',
  'a.OddException: https://admin:hunter2@vault',
  'a.ConfigException: hunter2\n\tat a.JaasConfig.parse(JaasConfig.java)',
])('%s is not quoted', (error) => {
  expect(causeOf(exit(error))).toMatch(/^Its log has an error about a login; read it there\.[^"]*$/)
})

test('a log without INFO gives its last attempt', () => {
  const log = `${logOf('4.4.0/heap')}${logOf('4.4.0/lock')}`.replace(/.* INFO .*\n/g, '')
  expect(causeOf(log)).toMatch(CAUSES.lock!)
})

test('a kill by the OOM killer is found in the journal', () => {
  const killed =
    'Jan 01 10:00:00 a systemd[1]: kafka.service: A process of this unit has been killed by the OOM killer.'
  expect(lastStartInServerLog(GOOD + killed)).toMatchObject({
    hasExited: true,
    cause: expect.stringContaining('Free memory'),
  })
})

test('only what follows an earlier reading counts, also if both end with the same stack trace', () => {
  const failed = (time: string) => exit(`a.OddException\n${'\tat a.B.c(B.java)\n'.repeat(200)}`).replace('10:00', time)
  const { end } = lastStartInServerLog(failed('10:00'))!
  expect(lastStartInServerLog(failed('10:00'), end)).toMatchObject({ hasExited: false, cause: null })
  expect(lastStartInServerLog(failed('10:00') + failed('10:01'), end)?.hasExited).toBe(true)
})

test('a log in an unknown format is distinguished from an empty log', () => {
  for (const log of ['<event severity="3">Exiting Kafka</event>', '{"sev":3,"text":"Exiting Kafka"}', '{"level":']) {
    expect(lastStartInServerLog(log)).toBeNull()
  }
  for (const log of ['', '-- No entries --\n']) expect(causeOf(log)).toBeNull()
})
