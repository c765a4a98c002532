import { randomInt } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, vi } from 'vitest'
import { Hosts } from '../../src/hosts/hosts.js'
import { prefixSupervisor } from '../../src/hosts/prefix.js'
import type { ChangeKind } from '../../src/hosts/supervisor.js'
import { withSystemd } from '../../src/hosts/supervisors/systemd/systemd.js'
import { inGuest, RUN_FOLDER } from './guest.js'

export const HOME = '/opt/stand-in'
export const SETTINGS = `${HOME}/server.properties`
/** A shell that passes for Kafka's JVM. */
export const JAVA = `${HOME}/java ${HOME}/node.sh kafka.Kafka ${SETTINGS}`
export const SERVE = 'sleep 9999 & wait'
const NODE = 7001

export const written = (path: string, text: string): string => `cat >${path} <<'END'\n${text}\nEND`

/** Starts a unit in the guest that runs `script` in place of Kafka. Its name is new, so its journal is empty. */
export async function standInUnit(service: readonly string[], script = SERVE, ...setup: string[]) {
  const name = `stand-in-${randomInt(1e6)}.service`
  onTestFinished(async () => {
    await inGuest(
      `for verb in 'stop --no-block' 'kill -s KILL' stop reset-failed; do systemctl $verb ${name} || :; done`,
      `rm -rf ${HOME} /etc/systemd/system/${name}* /lib/systemd/system/${name}`,
    )
  })
  const listeners = 'listeners=A://:1,C://:2\ncontroller.listener.names=C'
  await inGuest(
    `mkdir -p ${HOME}/data; cd ${HOME}; cp /bin/dash java`,
    written(SETTINGS, `node.id=${NODE}\nprocess.roles=broker,controller\nlog.dirs=${HOME}/data\n${listeners}`),
    written('node.sh', script),
    written(`/lib/systemd/system/${name}`, ['[Service]', `WorkingDirectory=${HOME}`, ...service].join('\n')),
    ...setup,
    `systemctl start --no-block ${name}`,
  )
  const until = (condition: string) =>
    inGuest(`cd ${HOME}`, `for _ in $(seq 120); do if ${condition}; then exit; fi; sleep 1; done; exit 1`)
  const shows = (property: string) => until(`systemctl show ${name} | grep -qxE '${property}'`)
  return { name, until, shows, ...operator() }
}

/** An operator without a state folder. */
export function operator(sudo = ['sudo', '-n']) {
  const settings = { hostPrefix: [join(RUN_FOLDER, 'bin/ssh'), 'guest', ...sudo] }
  const hosts = new Hosts(settings, false, null, withSystemd(prefixSupervisor(settings), true))
  onTestFinished(() => hosts.close())
  const requests = vi.spyOn(hosts.disks().shellOf(NODE), 'run')
  const plan = (kind: ChangeKind) => hosts.supervisor.plan(kind, { broker: NODE, host: null, logDir: null })
  return {
    plan,
    /** With RECORD_UNITS=1, systemd's output is kept under this name for the quick tests. */
    async state(recording?: string) {
      const state = await hosts.disks().stateOf(NODE)
      if (recording === undefined || process.env.RECORD_UNITS !== '1') return state
      const { output } = await requests.mock.results.at(-1)!.value
      const text = String(output)
        .replace(/stand-in-\d+/g, 'kafka')
        .replace(/^\{.*/gm, withoutOrigin)
      writeFileSync(new URL(`../hosts/supervisors/systemd/recorded/${recording}.txt`, import.meta.url), text)
      return state
    },
    async change(kind: ChangeKind) {
      const change = plan(kind)
      if (change === null || typeof change === 'string') return expect.fail(`${change}`)
      await change.perform({
        waitFor: async () => {},
        disks: hosts.disks(),
        run: async ([program, ...args]) => void (await execa(program, args)),
      })
    },
  }
}

/** Most fields of a journal entry only describe the process that wrote it. */
function withoutOrigin(line: string): string {
  const fields = Object.keys(JSON.parse(line)).filter((key) => !/^(_(?!_REAL)|CODE_|SYSLOG_|TID|PRIORITY)/.test(key))
  return JSON.stringify(JSON.parse(line), fields.sort())
}
