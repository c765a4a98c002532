import { posix } from 'node:path'
import { z } from 'zod'

/** Docker prints an empty list or map as null, or leaves it out. */
const list = <Item>(item: z.ZodType<Item>) =>
  z
    .array(item)
    .nullish()
    .transform((items) => items ?? [])
const map = <Value>(value: z.ZodType<Value>) =>
  z
    .record(z.string(), value)
    .nullish()
    .transform((entries) => entries ?? {})

/** Docker prints the year 1 for something that has not happened. */
const time = z.string().transform((text) => (Date.parse(text) > 0 ? new Date(text) : null))
const ports = map(list(z.object({ HostIp: z.string(), HostPort: z.string() })))

const inspected = z.object({
  Id: z.string(),
  Name: z.string(),
  Image: z.string(),
  Created: time,
  Path: z.string(),
  Args: list(z.string()),
  RestartCount: z.number(),
  AppArmorProfile: z.string().optional(),
  State: z.object({
    Status: z.string(),
    Running: z.boolean(),
    OOMKilled: z.boolean(),
    ExitCode: z.number(),
    StartedAt: time,
    FinishedAt: time,
  }),
  Mounts: list(z.object({ Type: z.string(), Destination: z.string() })),
  Config: z.object({
    Hostname: z.string(),
    User: z.string(),
    WorkingDir: z.string(),
    Env: list(z.string()),
    Labels: map(z.string()),
  }),
  HostConfig: z.object({
    AutoRemove: z.boolean(),
    NetworkMode: z.string(),
    RestartPolicy: z.object({ Name: z.string(), MaximumRetryCount: z.number() }),
    PortBindings: ports,
    Tmpfs: map(z.string()),
    Memory: z.number(),
    ExtraHosts: list(z.string()),
    Dns: list(z.string()),
    DnsSearch: list(z.string()),
    GroupAdd: list(z.string()),
  }),
  NetworkSettings: z.object({
    Ports: ports,
    Networks: map(
      z.object({
        Aliases: list(z.string()),
        IPAMConfig: z.object({ IPv4Address: z.string().optional(), IPv6Address: z.string().optional() }).nullish(),
      }),
    ),
  }),
})

/** One entry of the output of `docker inspect`. */
export const containerSchema = inspected.transform(({ State, Config, HostConfig, NetworkSettings, ...top }) => {
  const { Name: policy, MaximumRetryCount: retries } = HostConfig.RestartPolicy
  const hasProcess = State.Running && State.Status !== 'restarting'
  return {
    id: top.Id,
    name: top.Name.replace(/^\//, ''),
    /** The image's id. Its tag may name another version by now. */
    image: top.Image,
    command: [top.Path, ...top.Args],
    environment: new Map(Config.Env.map((entry) => [entry.replace(/=.*/s, ''), entry.replace(/^[^=]*=?/, '')])),
    labels: Config.Labels,
    hostname: Config.Hostname,
    user: Config.User,
    workingDir: Config.WorkingDir || '/',
    appArmorProfile: top.AppArmorProfile ?? '',
    /** As `--restart` takes it. */
    restartPolicy: retries > 0 ? `${policy}:${retries}` : policy || 'no',
    phase: hasProcess ? ('running' as const) : State.Running ? ('restarting' as const) : ('stopped' as const),
    restarts: top.RestartCount,
    createdAt: top.Created,
    startedAt: State.StartedAt,
    finishedAt: State.FinishedAt,
    exit: hasProcess ? null : { status: State.ExitCode, isOutOfMemory: State.OOMKilled, startedAt: State.StartedAt },
    mounts: [...Object.keys(HostConfig.Tmpfs).map((Destination) => ({ Type: 'tmpfs', Destination })), ...top.Mounts],
    /** A port that Docker chooses at each start is listed only while the container runs. */
    ports: [HostConfig.PortBindings, NetworkSettings.Ports].flatMap(publishedPorts),
    fixedPorts: publishedPorts(HostConfig.PortBindings),
    networks: NetworkSettings.Networks,
    hostConfig: HostConfig,
  }
})

export type Container = Readonly<z.infer<typeof containerSchema>>

interface PublishedPort {
  readonly inside: number
  readonly outside: number
  /** Null if the port is published on every address of the host. */
  readonly address: string | null
}

function publishedPorts(bindings: z.infer<typeof ports>): PublishedPort[] {
  return Object.entries(bindings).flatMap(([port, bound]) =>
    bound
      .filter(({ HostPort }) => port.endsWith('/tcp') && Number(HostPort) > 0)
      .map(({ HostIp, HostPort }) => ({
        inside: Number.parseInt(port, 10),
        outside: Number(HostPort),
        address: ['', '0.0.0.0', '::'].includes(HostIp) ? null : HostIp,
      })),
  )
}

/** The names under which other containers reach this one. */
export function hostNamesOf({ name, hostname, networks }: Container): string[] {
  return [name, hostname, ...Object.values(networks).flatMap(({ Aliases }) => Aliases)]
}

/** Where a path's files are kept. A bind mount counts as a volume. */
export function storageOf({ mounts, workingDir }: Container, path: string): 'volume' | 'memory' | 'container' {
  const folder = (text: string): string => `${posix.resolve(workingDir, text)}/`
  const [mount] = mounts
    .filter(({ Destination }) => folder(path).startsWith(folder(Destination)))
    .sort((a, b) => b.Destination.length - a.Destination.length)
  if (mount === undefined) return 'container'
  return mount.Type === 'tmpfs' ? 'memory' : 'volume'
}
