import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { lastStartInServerLog } from '../../../src/disks/inspection/server-log.js'

const logOf = (name: string): string => readFileSync(new URL(`logs/4.4.0/${name}.txt`, import.meta.url), 'utf8')
const entries = (...texts: string[]): string => texts.map((text) => `[2026-01-01 10:00:00,000] ${text}\n`).join('')
const failureOf = (log: string) => lastStartInServerLog(log)?.failureIfStopped?.text ?? null

const GOOD = logOf('good-start')
const BEGIN = 'INFO Registered kafka:type=kafka.Log4jController MBean'
const LOADING = 'INFO Recovering 20 logs from /data since no clean shutdown file was found'
const SIGNAL = 'INFO Terminating process due to signal SIGTERM'
const REFUSED = 'INFO Unable to register broker 1 because the controller returned error DUPLICATE_BROKER_REGISTRATION'
const EXIT = 'ERROR Exiting Kafka due to fatal exception'
const NO_JVM =
  'Error: Could not create the Java Virtual Machine.\nError: A fatal exception has occurred. Program will exit.\n'

describe.each([
  [/stopped from outside while it loaded.*probe/, entries(BEGIN, LOADING, SIGNAL, 'ERROR Halting Kafka.')],
  [/stopped from outside while it loaded/, entries(BEGIN, REFUSED, LOADING, SIGNAL, `${EXIT}\na.StoppedException`)],
  [/stopped from outside before it had started/, entries(BEGIN, SIGNAL)],
  [/Another process has its id/, entries(BEGIN, REFUSED, SIGNAL)],
  [/larger heap/, entries(BEGIN, LOADING, 'ERROR Uncaught\njava.lang.OutOfMemoryError: Java heap space', SIGNAL)],
  [/killed while it loaded/, entries(BEGIN, LOADING)],
  [
    /InternalError.*Make room/,
    `${entries(BEGIN, LOADING)}java.lang.Error: Cleaner terminated abnormally\n\tat a.B.c(B.java:1)\nCaused by: java.lang.InternalError: a fault occurred in a recent unsafe memory access operation\n${entries('INFO App info kafka.server for 1 unregistered')}`,
  ],
  [/too old for this Kafka/, entries(BEGIN, `${EXIT}\na.BadException: No MetadataVersion with feature level 4. Valid`)],
  [/A newer Kafka/, entries(BEGIN, `${EXIT}\na.BadException: No MetadataVersion with feature level 41. Valid`)],
  [
    /held it down/,
    `Exception in thread "main" a.B: Invalid cluster.id in: /m. Expected x, but read held-by-kafka-recovery\n${'\tat a.B.c(B.java:1)\n'.repeat(7)}`,
  ],
  [
    /held it down/,
    entries(
      BEGIN,
      `${EXIT}\na.BadException: Configured node.id \`1\` doesn't match stored node.id \`-2' in meta.properties`,
    ),
  ],
  [/\/logs\/gc\.log.*LOG_DIR/, `Invalid -Xlog option '-Xlog:gc*:file=/logs/gc.log', see error log.\n${NO_JVM}`],
  [/Invalid maximum heap size: -Xmx1Q/, `Invalid maximum heap size: -Xmx1Q\n${NO_JVM}`],
  [/UseOldGC/, `Unrecognized VM option 'UseOldGC'\n${NO_JVM}`],
  [/JAVA_HOME/, '/k/bin/kafka-run-class.sh: line 353: exec: java: not found\n'],
  [/\/data writable.*may read and write/, '===> Running checks\nCommand [/bin/dub path /data writable] FAILED !\n'],
  [/"kafka ERROR ==> No roles"/, '\u001b[38;5;6mkafka \u001b[0mERROR ==> No roles\n'],
])('the failure %s', (cause, log) => {
  test('is found after any earlier run', () => {
    for (const earlier of ['', GOOD, logOf('port'), logOf('no-jvm')]) expect(failureOf(earlier + log)).toMatch(cause)
  })

  test('does not count after a good start', () => {
    expect(failureOf(log + GOOD)).toBeNull()
  })
})

test('a stop during the loading shows even if its signal is before the part that was read', () => {
  expect(failureOf(logOf('probe').replace(/.*signal SIGTERM\n/s, ''))).toMatch(/stopped from outside while it loaded/)
})

test.each([
  GOOD + entries(SIGNAL),
  entries('INFO A line of a long run', SIGNAL),
  entries(BEGIN, LOADING, 'INFO Loaded 20 logs in 5ms', 'INFO [KafkaServer id=1] started', SIGNAL),
  `${GOOD}kafka.service: Failed with result 'exit-code'.\nStopped Kafka.\n`,
  // A hold refuses the start at each boot.
  `${GOOD}-- Boot 1f0c --\nkafka.service: Starting requested but asserts failed.\nAssertion failed for kafka.service.\n`,
  `${GOOD}===> Launching kafka\nSLF4J: Failed to load class\n`,
  GOOD + entries('WARN No connection\njava.io.IOException: Connection failed.\n\tat a.B.c(B.java)'),
  '<event logger="kafka.server.ReplicaFetcher">A fetch failed</event>\n',
])('a normal stop and routine output are no failure: %#', (log) => {
  expect(failureOf(log)).toBeNull()
})

test.each([
  'KAFKA_STORE=hunter2',
  'user_admin = "a hunter2";',
  '+ login admin hunter2',
  'curl -u admin:hunter2 failed',
  'Authorization: Basic hunter2',
  'MIIEv/hunter2+Q==',
  'Unrecognized option: -Dstore=hunter2',
])("a script's line %s is not shown", (line) => {
  for (const end of ['The setup failed.\n', NO_JVM]) expect(failureOf(`${line}\n${end}`)).toMatch(/^(?!.*hunter2)Its/)
})
