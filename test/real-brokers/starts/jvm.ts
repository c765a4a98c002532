import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { JAVAC_OPTIONS, kafkaJars } from '../harness/jars.js'
import { noteEnded, noteStarted } from '../harness/leftovers.js'
import type { Setup } from './setups.js'

/** Only root can give files away, so for anyone else the brokers run as that user, and no fault changes an owner. */
export const IS_ROOT = process.getuid?.() === 0
export const BROKER_OWNER = IS_ROOT
  ? { uid: 65_534, gid: 65_534 }
  : { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 }

/** RestartedNodes kills a node with Thread.stop, which later long-term releases of Java refuse. */
const JAVA_17 = process.env.JAVA_17 ?? `/usr/lib/jvm/java-17-openjdk-${process.arch.replace('x64', 'amd64')}/bin/java`

const OPTIONS = [
  '-Xms400m',
  '-Xmx1500m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-XX:-UsePerfData',
  ...['java.lang', 'java.io', 'java.util.concurrent', 'sun.nio.ch'].map(
    (name) => `--add-opens=java.base/${name}=ALL-UNNAMED`,
  ),
  // These give server.log the layout that Kafka's own logging configuration has.
  '-Dorg.slf4j.simpleLogger.showDateTime=true',
  '-Dorg.slf4j.simpleLogger.dateTimeFormat=[yyyy-MM-dd HH:mm:ss,SSS]',
  '-Dorg.slf4j.simpleLogger.showThreadName=false',
  '-Dorg.slf4j.simpleLogger.showLogName=false',
  '-Dlog4j2.disable.jmx=true',
  '-Dzookeeper.preAllocSize=64',
  '-Dzookeeper.forceSync=no',
]
/** These are only reached when the JVM is stuck, as on a lock that a killed thread held. ms */
const ANSWER_MS = 70_000
const KILL_MS = 5_000

/** Puts our classes into a folder that the brokers' user can read, and gives the classpath. */
export async function installKafka({ version, isTiered }: Setup, folder: string): Promise<string> {
  const { classpath } = await kafkaJars(version)
  const names = ['RestartedNodes', 'DiskWorkload', ...(isTiered ? ['RemoteFiles', 'DeletingRemoteFiles'] : [])]
  const sources = names.map((name) => fileURLToPath(new URL(`../harness/java/${name}.java`, import.meta.url)))
  const classes = join(folder, 'classes')
  await execa('javac', ['-J-XX:TieredStopAtLevel=1', ...JAVAC_OPTIONS, '-cp', classpath, '-d', classes, ...sources])
  await execa('chmod', ['-R', 'a+rX', folder])
  return `${classes}:${classpath}`
}

/** One process of RestartedNodes.java. */
export class Jvm {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #lines: AsyncIterator<string>
  readonly #ended: Promise<unknown>
  #said = ''

  /** @param folder holds every file that the nodes open */
  constructor(classpath: string, folder: string) {
    const words = [...OPTIONS, `-Dnodes.folder=${folder}`, '-cp', classpath, 'RestartedNodes']
    this.#child = spawn(JAVA_17, words, { cwd: '/', ...(IS_ROOT && BROKER_OWNER) })
    const { pid = 0, stdin, stdout, stderr } = this.#child
    if (pid > 0) noteStarted(pid)
    this.#ended = once(this.#child, 'close').finally(() => noteEnded(pid))
    this.#lines = createInterface({ input: stdout })[Symbol.asyncIterator]()
    stdin.on('error', () => {})
    stderr.on('data', (chunk) => {
      this.#said = `${this.#said}${chunk}`.slice(-2_000)
    })
  }

  /** @throws if the command fails, or the JVM has ended */
  async ask(...words: readonly (string | number)[]): Promise<string> {
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), words[0] === 'kill' ? KILL_MS : ANSWER_MS)
    this.#child.stdin.write(`${words.join('\t')}\n`)
    const { done, value } = await this.#lines.next().finally(() => clearTimeout(timer))
    const command = words.slice(0, 4).join(' ')
    if (done) throw new Error(`the JVM ended during "${command}": ${this.#said}`)
    if (value.startsWith('failed')) throw new Error(`"${command}" ${value}`)
    return value
  }

  async end(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#ended
  }
}
