import { properties, type Settings } from '../../real-brokers/harness/server-properties.js'
import { formatDisk } from '../formatted-disk.js'
import { inGuest, RUN_FOLDER } from '../guest.js'
import { BOOTSTRAP_SERVERS, clientPort, controllerPort, KAFKA_OPTS, NODE_SETTINGS, NODES } from '../nodes.js'
import type { Deployment } from './deployment.js'

const unitOf = (node: number): string => `kafka-${node}.service`
const UNITS = NODES.map(unitOf).join(' ')
/** The units' files, with any drop-in or mask. */
const UNIT_FILES = '/etc/systemd/system*/kafka-[123].* /run/systemd/system*/kafka-[123].*'

const settingsFileOf = (node: number): string => `/etc/kafka/${node}/server.properties`
const logDirOf = (node: number): string => `/var/lib/kafka/${node}/data`

const settingsOf = (node: number): Settings => ({
  ...NODE_SETTINGS,
  'node.id': String(node),
  'log.dirs': logDirOf(node),
  listeners: `PLAINTEXT://:${clientPort(node)},CONTROLLER://:${controllerPort(node)}`,
  'advertised.listeners': `PLAINTEXT://127.0.0.1:${clientPort(node)},CONTROLLER://127.0.0.1:${controllerPort(node)}`,
  'controller.quorum.voters': NODES.map((voter) => `${voter}@127.0.0.1:${controllerPort(voter)}`).join(),
})

const serviceOf = (node: number): string => `[Service]
User=kafka
Environment="KAFKA_OPTS=${KAFKA_OPTS}"
ExecStart=/opt/kafka/bin/kafka-server-start.sh ${settingsFileOf(node)}
Restart=always
# Starting nodes take all processors, which must not starve sshd.
CPUWeight=10
SuccessExitStatus=143
TimeoutStopSec=180

[Install]
WantedBy=multi-user.target
`

/** The nodes run as `kafka`. The operator logs in as `ops`, who cannot read their files without sudo. */
export const systemd: Deployment = {
  name: 'systemd',
  options: ['--bootstrap-server', BOOTSTRAP_SERVERS, '--host-prefix', 'ssh {host} sudo -n', '--systemd'],
  folder: RUN_FOLDER,
  logDirOf,

  async create() {
    for (const node of NODES) {
      await formatDisk(settingsOf(node))
      await inGuest(
        `mkdir -p /etc/kafka/${node}`,
        `printf %s '${properties(settingsOf(node))}' >${settingsFileOf(node)}`,
        `printf %s '${serviceOf(node)}' >/etc/systemd/system/${unitOf(node)}`,
      )
    }
    await inGuest(
      'chown -R kafka: /var/lib/kafka/[123]',
      'chgrp -R kafka /etc/kafka/[123]',
      'chmod -R o= /etc/kafka/[123] /var/lib/kafka/[123]',
      `systemctl enable --now ${UNITS}`,
    )
  },

  async remove() {
    await inGuest(
      '[ -d /etc/kafka/1 ] || exit 0',
      `for verb in 'stop --no-block' 'kill -s KILL' 'disable --now' reset-failed; do systemctl $verb ${UNITS} || :; done`,
      `rm -rf ${UNIT_FILES} /etc/kafka/[123] /var/lib/kafka/[123]`,
      'systemctl daemon-reload',
      'journalctl --rotate --vacuum-time=1s',
    )
  },

  async processOf(node) {
    const shown = await inGuest(`systemctl show -p MainPID,NRestarts ${unitOf(node)}`)
    return { pid: Number(/MainPID=(\d+)/.exec(shown)?.[1]), restarts: Number(/NRestarts=(\d+)/.exec(shown)?.[1]) }
  },

  outputOf: (node) => inGuest(`journalctl -o cat -n 5000 -u ${unitOf(node)}`),

  describe: () =>
    inGuest(
      `systemctl show -p Id,SubState,UnitFileState,Restart,DropInPaths,NeedDaemonReload ${UNITS}`,
      `find ${UNIT_FILES} /etc/kafka/[123] -printf '%p %u:%g %m\\n' -type f -exec cat {} ';' || :`,
      `find ${NODES.map(logDirOf).join(' ')} ! -user kafka || :`,
    ),
}
