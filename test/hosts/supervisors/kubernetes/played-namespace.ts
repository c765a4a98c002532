import { mkdirSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { findDeployment } from '../../../../src/hosts/supervisors/kubernetes/deployment.js'
import type { Container } from '../../../../src/hosts/supervisors/kubernetes/objects.js'
import { recovery } from '../../../cli/harness.js'
import { contextOf } from '../../../cli/in-process.js'
import { unwrapped } from '../../../cli/played.js'

/** The set `kafka` of the namespace `shop`. In texts, `DATA` and `CONFIG` stand for a pod's claim and its emptyDir. */
export interface Scene {
  readonly replicas?: number
  /** The name of a second StatefulSet, with one such pod. In `running`, `INDEX` numbers the pods of both sets. */
  readonly otherSet?: string
  readonly variables?: Readonly<Record<string, string>>
  readonly container?: Partial<Container>
  /** The files of each pod. `ORDINAL` stands for its number. */
  readonly files?: Readonly<Record<string, string>>
  /** The settings with which Kafka runs. Without them, the pods are in a crash loop. */
  readonly running?: string
  /** Set if no container has run yet. */
  readonly isNew?: boolean
  readonly log?: string
  /** Such as `create pods/exec`. */
  readonly denied?: readonly string[]
  /** The pod whose image an admission policy protects. */
  readonly refusesImageOf?: string
  /** Set if an admission policy refuses invalid image names. */
  readonly parsesImages?: boolean
  /** Set if annotations under kubectl's own field managers are reverted. */
  readonly hasFlux?: boolean
  /** Set if the status still shows a pause that has ended. */
  readonly showsOldPause?: boolean
  readonly publishesNotReady?: boolean
  readonly isStrimzi?: boolean
  readonly podAnnotations?: Readonly<Record<string, string>>
  /** Set if Strimzi confirms no pause until `confirmPause` is called. */
  readonly isReconciling?: boolean
}

const PAUSED = { conditions: [{ type: 'ReconciliationPaused' }] }

const metadataOf = (name: string, labels = {}) => ({ name, uid: name, resourceVersion: '1', labels })

function podOf(scene: Scene, folder: string, ordinal: number, set = 'kafka') {
  const name = `${set}-${ordinal}`
  const fill = (text: string): string =>
    text.replace(/\b(DATA|CONFIG)\b/g, `${folder}/${name}-volumes/$1`).replaceAll('ORDINAL', String(ordinal))
  for (const [file, content] of Object.entries(scene.files ?? {})) {
    mkdirSync(dirname(fill(file)), { recursive: true })
    writeFileSync(fill(file), fill(content))
  }
  const container = {
    name: 'kafka',
    image: 'example/kafka:1',
    env: Object.entries(scene.variables ?? {}).map(([variable, value]) => ({ name: variable, value })),
    volumeMounts: ['DATA', 'CONFIG'].map((mountPath) => ({ name: mountPath.toLowerCase(), mountPath })),
    ...scene.container,
  }
  const volumes = [
    { name: 'data', persistentVolumeClaim: { claimName: name } },
    { name: 'config', emptyDir: {} },
  ]
  const containers: unknown = JSON.parse(fill(JSON.stringify([container])))
  const state = scene.running ? { running: { startedAt: new Date() } } : { waiting: { reason: 'CrashLoopBackOff' } }
  const lastState = { terminated: { exitCode: 1, reason: 'Error', startedAt: new Date(), finishedAt: new Date() } }
  return {
    kind: 'Pod',
    metadata: {
      ...metadataOf(name, scene.isStrimzi ? { 'strimzi.io/cluster': 'kafka' } : {}),
      annotations: scene.podAnnotations,
    },
    spec: { subdomain: 'nodes', nodeName: 'machine', containers, volumes },
    status: {
      podIP: '127.0.0.1',
      containerStatuses: [{ name: 'kafka', ready: false, restartCount: 5, state, ...(!scene.isNew && { lastState }) }],
      ephemeralContainerStatuses: [],
    },
  }
}

/** Puts a kubectl on the PATH that plays this scene. */
export function playNamespace(scene: Scene) {
  const folder = mkdtempSync(join(tmpdir(), 'kubectl-'))
  const pods = Array.from({ length: scene.replicas ?? 1 }, (_, ordinal) => podOf(scene, folder, ordinal))
  const template = { metadata: {}, spec: pods[0]?.spec }
  const owner = scene.isStrimzi
    ? { kind: 'StrimziPodSet', spec: { pods } }
    : { kind: 'StatefulSet', spec: { replicas: pods.length, selector: {}, template } }
  const otherSets = [scene.otherSet ?? []]
    .flat()
    .map((name) => ({ kind: 'StatefulSet', metadata: metadataOf(name), spec: { replicas: 1, selector: {}, template } }))
  pods.push(...otherSets.map(({ metadata }) => podOf(scene, folder, 0, metadata.name)))
  const others = [
    ...otherSets,
    { ...owner, metadata: metadataOf('kafka') },
    { kind: 'Service', spec: { publishNotReadyAddresses: scene.publishesNotReady ?? true } },
    ...pods.map(({ metadata }) => ({ kind: 'PersistentVolumeClaim', metadata, spec: {}, status: { phase: 'Bound' } })),
  ]
  const running = `/server.properties\n${scene.running?.replaceAll('DATA', `${folder}/kafka-0-volumes/DATA`)}`
  const files = {
    scene: { log: '', denied: [], ...scene, running, others, pods: pods.map(({ metadata }) => metadata.name) },
    kafka: { metadata: { annotations: {} }, status: scene.showsOldPause ? PAUSED : {} },
    ...Object.fromEntries(pods.map((pod) => [pod.metadata.name, pod])),
  }
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), JSON.stringify(content))
  writeFileSync(join(folder, 'writes'), '')
  vi.stubEnv('PLAYED', folder)
  vi.stubEnv('KAFKA_RECOVERY_HOME', join(folder, 'home'))
  vi.stubEnv('PATH', `${resolve('test/hosts/supervisors/kubernetes/played')}:${process.env.PATH}`)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    return rm(folder, { recursive: true, maxRetries: 5 })
  })
  return {
    folder,
    /** Ends the reconciliation, so that the status shows whether a pause is set. */
    confirmPause() {
      const kafka = JSON.parse(readFileSync(join(folder, 'kafka'), 'utf8'))
      const status = 'strimzi.io/pause-reconciliation' in kafka.metadata.annotations ? PAUSED : {}
      writeFileSync(join(folder, 'paused'), JSON.stringify({ ...kafka, status }))
      renameSync(join(folder, 'paused'), join(folder, 'kafka'))
    },
    find: (place = 'shop') => findDeployment(place, 'played', {}, async () => null),
    /** Returns all that the command prints, with the folders as the scene spells them. */
    async run(...words: string[]): Promise<string> {
      const { stdout, stderr } = await recovery(...words, '--kubernetes', 'shop', '--kube-context', 'played')
      return unwrapped(stderr + stdout).replace(/\/\S*-volumes\//g, '')
    },
    /** The context of a command on a terminal, whose operator gives these answers. */
    terminal(...answers: string[]) {
      const lines: string[] = []
      const context = contextOf('kafka-recovery', false, lines, lines)
      const output = { ...context.output, canAsk: true, ask: async () => answers.shift() ?? '' }
      return { context: { ...context, output }, printed: () => unwrapped(lines.join(' ')) }
    },
    /** Each change of an object so far, such as `patch kafka-0`. */
    writes: (): string[] => readFileSync(join(folder, 'writes'), 'utf8').split('\n').filter(Boolean),
  }
}
