import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { readServerList } from './bootstrap-servers.js'
import { parseEndpoint } from './endpoint.js'
import { printable } from './printable.js'
import { holdsSecret, holdsSecretNoReleaseSaved } from './repair-command.js'

/** The schema of a profile, checked when it is saved and when it is read. No message quotes a possible secret. */

export const PROFILE_COLOURS = ['red', 'yellow', 'green', 'cyan', 'blue', 'magenta', 'gray'] as const
export type ProfileColour = (typeof PROFILE_COLOURS)[number]

const SECRET_LIKE = /pass(?:word|wd|phrase)?|secret|token|credential|jaas|private.?key|api.?key/i
const PLACEHOLDERS = ['{host}', '{broker}', '{logDir}']
const MAX_LENGTH = 4096

const EMPTY = 'it is empty: leave it out, or give a value'
const TOO_LONG = `at most ${MAX_LENGTH} characters are allowed`

/** Refuses U+FFFD, which replaces bytes that are not UTF-8. No one could type such a label, or open such a path. */
const decoded = (expected: string): z.ZodString =>
  z.string(expected).refine((value) => !value.includes('\uFFFD'), 'a character is not UTF-8: save the file as UTF-8')

const text = decoded('a text is expected').min(1, EMPTY).max(MAX_LENGTH, TOO_LONG)

/**
 * The operator types the label to confirm an election. The wrapped prompt cannot show repeated spaces, so drop them.
 */
const label = decoded('a text is expected')
  .overwrite((value) => value.trim().replace(/\s+/g, ' '))
  .min(1, EMPTY)
  .max(MAX_LENGTH, TOO_LONG)

const servers = text.superRefine((value, context) => {
  for (const message of readServerList(value).problems) context.addIssue({ code: 'custom', message })
})

const endpoint = text.superRefine((value, context) => {
  const read = parseEndpoint(value)
  if (typeof read === 'string') context.addIssue({ code: 'custom', message: read })
})

const brokerId = z.string().refine((id) => /^(?:0|[1-9][0-9]{0,9})$/.test(id) && Number(id) < 2 ** 31)

const SECRET_ARGUMENT = 'an argument looks like a secret; a profile never holds one: let the command read it itself'
const WORDS = 'a list of words is expected, the program first'
const command = z
  .array(decoded(WORDS).max(MAX_LENGTH, `a word has at most ${MAX_LENGTH} characters`), WORDS)
  .min(1, WORDS)
  .readonly()
  .superRefine((argv, context) => {
    const unknown = argv.flatMap((word) => word.match(/\{\w+\}/g) ?? []).filter((one) => !PLACEHOLDERS.includes(one))
    for (const placeholder of new Set(unknown)) {
      const message = `${printable(placeholder)} is not known; known: ${PLACEHOLDERS.join(', ')}`
      context.addIssue({ code: 'custom', message })
    }
    if (holdsSecretNoReleaseSaved(argv))
      context.addIssue({ code: 'custom', message: SECRET_ARGUMENT, params: { secret: true } })
  })

const hostCommand = command.refine(
  (argv) => !argv.some((word) => word.includes('{logDir}')),
  '{logDir} has no value here; use {host} or {broker}',
)

const ABSOLUTE = "an absolute path on the broker's host is expected"
const pathOnHost = text.startsWith('/', ABSOLUTE)
const pathsOnHost = text.refine((list) => list.split(',').every((path) => path.trim().startsWith('/')), ABSOLUTE)

/** An object with these fields and no others. */
function fields<Shape extends z.core.$ZodLooseShape>(shape: Shape) {
  const known = Object.keys(shape).join(', ')
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? issue.keys.map((key) => unknownField(key, known)).join('; ')
        : `an object is expected, with any of: ${known}`,
  })
}

function unknownField(key: string, known: string): string {
  return SECRET_LIKE.test(key)
    ? `${printable(key)} looks like a secret; a profile never holds one: put it into the properties file (commandConfig)`
    : `${printable(key)} is not known; known: ${known}`
}

const repairCommands = fields({
  checkDisk: command.exactOptional(),
  /** Prints the file of `kafka-recovery inspect` for a stopped broker. */
  inspect: command.exactOptional(),
  stop: command.exactOptional(),
  start: command.exactOptional(),
  restart: command.exactOptional(),
})

const storedProfile = fields({
  /** A list of the form `host:port,host:port`. */
  bootstrapServers: servers.exactOptional(),
  /** Path of the Java client properties. */
  commandConfig: text.exactOptional(),
  /** The KRaft controllers, in the same form. */
  bootstrapControllers: servers.exactOptional(),
  /** Path of the properties for the controllers, where their login differs. */
  controllerConfig: text.exactOptional(),
  /** What the cluster is called on screens. */
  label: label.exactOptional(),
  colour: z.enum(PROFILE_COLOURS, `one of ${PROFILE_COLOURS.join(', ')} is expected`).exactOptional(),
  readOnly: z.boolean('true or false is expected').exactOptional(),
  /** `host:port` by broker id. */
  brokerEndpoints: z
    .record(brokerId, endpoint, {
      error: (issue) =>
        issue.code === 'invalid_key'
          ? 'a broker id is expected, as in {"3":"127.0.0.1:19093"}'
          : 'host:port for each broker id is expected',
    })
    .readonly()
    .exactOptional(),
  /** The command that gives a shell on a broker's host when `sh` is appended, such as `ssh {host}`. */
  hostPrefix: hostCommand.exactOptional(),
  /** Path of server.properties on a broker's host. */
  serverProperties: pathOnHost.exactOptional(),
  /** The log directories on a broker's host, separated by commas. */
  hostLogDirs: pathsOnHost.exactOptional(),
  /** Path of server.log on a broker's host. */
  serverLog: pathOnHost.exactOptional(),
  /** Prints the end of a broker's log. It runs on this machine. */
  serverLogCommand: hostCommand.exactOptional(),
  /** These four are the values of the options that choose a supervisor. */
  docker: text.exactOptional(),
  kubernetes: text.exactOptional(),
  kubeContext: text.exactOptional(),
  systemd: z.boolean('true or false is expected').exactOptional(),
  repair: fields({ commands: repairCommands.readonly().exactOptional() }).readonly().exactOptional(),
})
  .refine(
    ({ docker, kubernetes, systemd }) => [docker, kubernetes, systemd].filter(Boolean).length < 2,
    'only one of docker, kubernetes and systemd is allowed: unset the other',
  )
  .readonly()

const storedFile = fields({
  profiles: z.record(z.string(), storedProfile, 'an object with a profile for each name is expected').exactOptional(),
})

/** Programs with their arguments, run without a shell. {host}, {broker} and {logDir} are filled in. */
export type RepairCommands = Readonly<z.infer<typeof repairCommands>>
export type StoredProfile = z.infer<typeof storedProfile>

/**
 * Validates a profile that is to be saved. Returns a line for each problem, such as `colour: one of red, ... is expected`.
 * @param before the profile that it replaces. A command that is stored already does not block a change of another field.
 */
export function problemsOfProfile(profile: unknown, before: StoredProfile = {}): string[] {
  const { data, error } = storedProfile.safeParse(profile)
  if (data === undefined) return withoutValues(error.issues).map(({ path, message }) => problemText(path, message))
  const stored = commandsOf(before)
  return Object.entries(commandsOf(data))
    .filter(([field, argv = []]) => holdsSecret(argv) && !isDeepStrictEqual(argv, stored[field]))
    .map(([field]) => problemText([field], SECRET_ARGUMENT))
}

/** The commands of a profile by the paths of their fields. */
function commandsOf({
  hostPrefix,
  serverLogCommand,
  repair,
}: StoredProfile): Record<string, readonly string[] | undefined> {
  const repairs = Object.entries(repair?.commands ?? {}).map(
    ([name, argv]) => [`repair.commands.${name}`, argv] as const,
  )
  return { hostPrefix, serverLogCommand, ...Object.fromEntries(repairs) }
}

/** Returns the profiles of a parsed file by name, or a line for each problem, such as `profile prod: colour: ...`. */
export function readStoredProfiles(
  file: unknown,
): { readonly profiles: Readonly<Record<string, StoredProfile>> } | { readonly problems: readonly string[] } {
  const { data, error } = storedFile.safeParse(file)
  if (data !== undefined) return { profiles: data.profiles ?? {} }
  const byProfile = Map.groupBy(error.issues, ({ path }) => path[1])
  return {
    problems: [...byProfile.values()]
      .flatMap(withoutValues)
      .map(({ path: [first, name, ...rest], message }) =>
        name === undefined
          ? problemText(first === undefined ? [] : [first], message)
          : `profile ${printable(String(name))}: ${problemText(rest, message)}`,
      ),
  }
}

/** If a profile has a secret, keeps only those issues. The others quote values, which may repeat the secret. */
function withoutValues(issues: readonly z.core.$ZodIssue[]): readonly z.core.$ZodIssue[] {
  const secrets = issues.filter((issue) =>
    issue.code === 'unrecognized_keys'
      ? issue.keys.some((key) => SECRET_LIKE.test(key))
      : issue.code === 'custom' && issue.params?.secret === true,
  )
  return secrets.length === 0 ? issues : secrets
}

function problemText(path: readonly PropertyKey[], message: string): string {
  return path.length === 0 ? message : `${printable(path.map(String).join('.'))}: ${message}`
}
