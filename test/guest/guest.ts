import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { kafkaJars } from '../real-brokers/harness/jars.js'

const SCRIPT = fileURLToPath(new URL('machine/guest.sh', import.meta.url))
export const CACHE = process.env.KAFKA_RECOVERY_GUEST_CACHE ?? join(homedir(), '.cache', 'kafka-recovery-guest')

export const KAFKA_VERSION = '4.4.0'
/** Kubernetes has a guest of its own, since Docker's engine would filter the pods' traffic. */
export const IS_KUBERNETES = process.env.GUEST_MACHINE === 'kubernetes'
/** This folder is emptied at each boot. */
export const RUN_FOLDER = join(CACHE, IS_KUBERNETES ? 'run-kubernetes' : 'run')
/** With this PATH, `ssh`, and `docker` or `kubectl`, reach the guest, whichever host they are given. */
export const GUEST_PATH = `${join(RUN_FOLDER, 'bin')}:${process.env.PATH}`
/** How to wait for something in the guest. Each look takes processor time from it. */
export const PATIENTLY = { deadlineMs: 600_000, everyMs: 3_000 }

/** The folder `libs`, which has that version's jars. */
export async function librariesOf(version: string): Promise<string> {
  const [, jars = ''] = (await kafkaJars(version)).classpath.split(':')
  return dirname(jars)
}

/** Builds and boots the guest, unless it runs. Returns whether it ran already. */
export async function bootGuest(): Promise<boolean> {
  const { failed } = await execa(SCRIPT, ['runs', CACHE], { reject: false })
  await execa(SCRIPT, ['up', CACHE, await librariesOf(KAFKA_VERSION)], { stdout: 'inherit' })
  return !failed
}

export async function stopGuest(): Promise<void> {
  await execa(SCRIPT, ['down', CACHE])
}

/** Runs shell commands as the guest's root, and returns their output. Rejects at the first that fails. */
export async function inGuest(...commands: readonly string[]): Promise<string> {
  const input = commands.join('\n')
  return (await execa(join(RUN_FOLDER, 'bin/ssh'), ['root@guest', 'sh -e'], { input })).stdout
}

/** Runs the Docker client here, against the guest's engine. */
export async function docker(...args: readonly string[]): Promise<string> {
  return (await execa(join(RUN_FOLDER, 'bin/docker'), args, { stdin: 'ignore' })).stdout
}
