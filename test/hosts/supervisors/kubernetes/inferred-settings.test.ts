import { expect, it } from 'vitest'
import { layoutOf } from '../../../../src/hosts/layout.js'
import { inferNode } from '../../../../src/hosts/supervisors/kubernetes/inferred-settings.js'
import { logDirsOf, noClaimText } from '../../../../src/hosts/supervisors/kubernetes/node.js'
import { isKnown } from '../../../../src/hosts/supervisors/kubernetes/variables.js'
import { configMap } from '../../../guest/kubernetes/objects.js'
import { apache, confluent } from '../../../guest/kubernetes/stateful-sets.js'
import { described } from './described.js'

const ORDINAL = `\${HOSTNAME##*-}`

function brokers(script: string) {
  const command = ['bash', '-ec', `${script}\nexec /etc/confluent/docker/run`]
  return described(
    confluent('shop', { container: { command }, settings: { 'controller.quorum.voters': '9@other:9093' } }),
  )
}

function running(pod: ReturnType<typeof described>[number], settings: Record<string, string>) {
  return { ...pod, isComplete: true, values: new Map([...pod.values, ...Object.entries(settings)]) }
}

it.each([
  [`export KAFKA_NODE_ID=${ORDINAL}`, 2],
  [`# It's the id.\nN="${ORDINAL}" && \\\n export A=b KAFKA_NODE_ID="$((N + 100))"`, 102],
  [`H=$(hostname -s); export KAFKA_BROKER_ID=1\${H##*-}`, 12],
  [`if true; then echo; fi; export KAFKA_NODE_ID=${ORDINAL}`, 2],
  ['export KAFKA_NODE_ID=1$(cat /id)', undefined],
  ['export KAFKA_NODE_ID=`cat /id`', undefined],
  [`export KAFKA_NODE_ID=$((${ORDINAL} * 2))`, undefined],
  ['export KAFKA_NODE_ID=1; [ -f /a ] && KAFKA_NODE_ID=2', undefined],
  ['if [ -f /a ]; then export KAFKA_NODE_ID=1; else export KAFKA_NODE_ID=2; fi', undefined],
  ['echo KAFKA_NODE_ID=1', undefined],
])('the script %j gives the third pod the id %s', (script, id) => {
  expect(inferNode(brokers(script)[2]!, []).id).toBe(id)
})

it.each([
  [['10', '11'], 12],
  [['10', '20'], undefined],
])('running pods with the ids %j give the third pod the id %s', (ids, id) => {
  const pods = brokers('export KAFKA_NODE_ID=$(cat /id)')
  expect(
    inferNode(
      pods[2]!,
      ids.map((one, index) => running(pods[index]!, { 'node.id': one })),
    ).id,
  ).toBe(id)
})

it.each([
  ['/data/logs', '/data/logs'],
  ['/data/kafka-0', '/data/kafka-2'],
  ['/data/log10', undefined],
])('the computed directory %s of a running pod gives the third pod %s', (dir, expected) => {
  const pods = brokers('export KAFKA_LOG_DIRS=$(cat /dirs)')
  const node = inferNode(pods[2]!, [running(pods[0]!, { 'node.id': '10', 'log.dirs': dir })])
  expect(logDirsOf(node).find(isKnown)).toBe(expected)
})

it('does not take a computed list of voters for a quorum of one', () => {
  const [pod] = brokers('export KAFKA_CONTROLLER_QUORUM_VOTERS=$(cat /voters)')
  const { config } = layoutOf(0, { ...pod!, overridden: [], isControllerOnly: false }, { hostPrefix: [] })
  expect(config).toMatchObject({ voters: null, hasUnreadVoters: true })
})

it('assumes no default for settings that a Secret may hold', () => {
  const container = { envFrom: [{ secretRef: { name: 'settings' } }] }
  const node = inferNode(described(confluent('shop', { container, settings: { 'log.dirs': '' } }))[0]!, [])
  expect(noClaimText(node)).toContain('do not show its log directories')
  expect(node.values.get('unclean.leader.election.enable')).toContain('${')
})

it("reads the file and the overrides of the operator's own command", () => {
  const container = { command: ['/own/start.sh'], volumeMounts: [{ name: 'own', mountPath: '/own' }] }
  const [, pod] = described([
    ...apache('shop', { container, pod: { volumes: [{ name: 'own', configMap: { name: 'own' } }] } }),
    configMap('own', {
      'start.sh': `bin/kafka-server-start.sh /own/file --override node.id=7${ORDINAL}`,
      file: 'log.dirs=/tmp/a',
    }),
  ])
  const node = inferNode(pod!, [])
  expect([node.id, noClaimText(node)]).toEqual([71, expect.stringContaining('/tmp/a of pod kafka-1 is on no lasting')])
})
