import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import type { Command, Option } from 'commander'
import { expect, onTestFinished, test } from 'vitest'
import { fullName } from '../../src/cli/programs/given-options.js'
import { commandsOf, requiredWords } from '../cli/in-process.js'
import { writeConsoleFiles } from './console-files.js'
import { readFiles, readTimes, writeFiles, writeTimes } from './files.js'
import { GUIDED_SCENARIOS, GUIDED_STORIES } from './guided-stories.js'
import { HOST_SCENARIOS, HOST_STORIES, timesOfServerLogs } from './host-stories.js'
import { packIncident } from './packed-incident.js'
import type { Call, ClusterEvent, RecordedCommand, RecordedStory, Recording } from './recording.js'
import { moduleLoader } from './release-modules.js'
import { shapeOf, valueAt, withoutAdvice } from './shape.js'
import { lastDocument, setStage, startExecutable, wordsOf } from './stage.js'
import { STORED_SCENARIOS, STORED_STORIES } from './stored-stories.js'
import { OWN_SCENARIOS, type Run, STORIES, type Story } from './stories.js'
import { type Write, watchWrites } from './writes.js'

// Records what a built release accepts, prints and stores: see CONTRIBUTING.md.

const { RELEASE, RELEASE_ROOT } = process.env
if (!RELEASE || !RELEASE_ROOT) throw new Error('set RELEASE to its name, and RELEASE_ROOT to the folder of its build')
const root = resolve(RELEASE_ROOT)
const load = moduleLoader(root)
const { kafkaRecovery } = await load('cli/programs/kafka-recovery.js')
const { kafkaUncleanRecovery } = await load('cli/programs/kafka-unclean-recovery.js')
const { listNamedScenarios, loadNamedScenario } = await load('simulator/scenarios/named.js')
const { ACKNOWLEDGED_CODES, ACCEPTABLE_CODES } = await load('assessment/plan/plan.js', 'recovery/planning/plan.js')
const codes: string = (ACKNOWLEDGED_CODES ?? ACCEPTABLE_CODES).join()
// The first releases have no steps.
// The releases export the risk codes as STEP_CODES.
const { STEP_CODES = [], STEP_RISK_CODES = STEP_CODES } = await load(
  'assessment/steps/step.js',
  'recovery/advice/step.js',
).catch(() => ({}))
const commands = [kafkaRecovery, kafkaUncleanRecovery]
  .flatMap(commandsOf)
  .filter((command) => command.commands.length === 0 || command.options.length > 0)
const scenarios: Record<string, object> = {
  ...OWN_SCENARIOS,
  ...GUIDED_SCENARIOS,
  ...HOST_SCENARIOS,
  ...STORED_SCENARIOS,
}
for (const { name } of listNamedScenarios()) scenarios[name] = loadNamedScenario(name)

const SAMPLES: Readonly<Record<string, readonly string[]>> = {
  '--accept': [codes],
  '--disks': ['1=intact,2=gone'],
  '--host-log-dirs': ['/data/a,/data/b', '/data/{broker}'],
  '--host-prefix': ["'ssh {host} sudo -n'", `'["docker","exec","-i","kafka-{broker}"]'`],
  '--kubernetes': ['shop', 'shop/kafka'],
  '--move-rate': ['0', '1000000', '20MiB'],
  '--replay-rate': ['1000000', '20MiB'],
  '--skip-replay': ['a,b'],
  '--refresh-ms': ['200'],
  '--server-log': ['/var/log/kafka/server.log'],
  '--server-log-command': ["'kubectl logs kafka-{broker} --tail 5000'"],
  '--server-properties': ['/etc/kafka/{broker}.properties'],
}

function usesOf({ long = '', short, required, optional, argChoices }: Option, command: Command): string[] {
  if (long === '--accept' && command.name() === 'recover') return [`${long} ${STEP_RISK_CODES.join()}`]
  if (optional && !required) return [long, `${long} name`]
  if (!required) return short === undefined ? [long] : [long, short]
  return (argChoices ?? SAMPLES[long] ?? ['1']).map((value) => `${long} ${value}`)
}

/** One for each choice of the command's first argument. */
function recordCommand(command: Command): RecordedCommand[] {
  const { options, registeredArguments } = command
  const [first = '', ...rest] = requiredWords(command)
  return (registeredArguments[0]?.argChoices ?? [first]).map((choice) => ({
    line: [fullName(command), choice, ...rest].join(' ').trim(),
    accepts: [
      ...options.flatMap((option) => usesOf(option, command)),
      ...(registeredArguments.at(-1)?.variadic ? ['t-0 t-1'] : []),
    ],
    defaults: Object.fromEntries(options.map(({ long, defaultValue }) => [long, defaultValue])),
  }))
}

function isOffered(step: Run | ClusterEvent): boolean {
  if (!('line' in step)) return true
  const command = commands.findLast((candidate) => step.line.startsWith(`${fullName(candidate)} `))!
  // An unknown command is found as the program itself.
  if (command.commands.length > 0 && command.parent === null) return false
  return wordsOf(step.line).every((word) => !word.startsWith('--') || command.options.some(({ long }) => long === word))
}

/** Options for a run whose `mv` kills its process group at this file. Detached, the run shares no group with the recorder. */
function killingAtMove(name: string) {
  const bin = mkdtempSync(join(tmpdir(), 'contract-bin-'))
  onTestFinished(() => rmSync(bin, { recursive: true }))
  const script = `#!/bin/sh\ncase "$*" in *${name}*) kill -KILL 0;; esac\nexec /bin/mv "$@"\n`
  writeFileSync(join(bin, 'mv'), script, { mode: 0o755 })
  return { detached: true, env: { PATH: `${bin}${delimiter}${process.env.PATH}` } }
}

async function recordStory({
  name,
  scenario,
  env = {},
  inputs = {},
  before = [],
  ...story
}: Story): Promise<RecordedStory> {
  let onRequest = async (_api: string) => {}
  const stage = await setStage(scenarios[scenario]!, env, { onRequest: ({ api }) => onRequest(api) })
  /** The release chooses the names of the folders of a copy and of a remedy. */
  const filled = (line: string) =>
    line
      .replace('$CODES', codes)
      .replace(
        /\$(COPY|REMEDY)/,
        (_, kind: string) =>
          `$WORK/saved/${readdirSync(join(stage.work, 'saved')).find((name) => name.startsWith(`${kind.toLowerCase()}-`))}`,
      )
  const history: (Write | ClusterEvent)[] = []
  const execute = async ({ line, beforeProduce, killAt, killAtMove, stdout }: Run) => {
    const child = startExecutable(
      root,
      stage.words(filled(line)),
      killAtMove === undefined ? {} : killingAtMove(killAtMove),
    )
    let seen = 0
    let race = beforeProduce
    onRequest = async (api) => {
      if (api === killAt?.[0] && ++seen === killAt[1]) child.kill('SIGKILL')
      if (api !== 'Produce' || race === undefined) return
      const event = race
      race = undefined
      await stage.apply(event)
      // The request is in the history already, but takes effect after the event.
      history.splice(-1, 0, event)
    }
    const ended = await child
    if (stdout !== undefined) writeFileSync(join(stage.work, stdout), ended.stdout)
    return ended
  }

  writeFiles(stage.work, inputs, stage.fill)
  for (const broker of story.disks ?? [])
    await stage.simulator.writeDisk(broker, '/d', join(stage.work, `disks/${broker}`))
  for (const [path, contents] of Object.entries(story.damage ?? {})) {
    if (contents === null) rmSync(join(stage.work, path))
    else writeFiles(stage.work, { [path]: contents }, stage.fill)
  }
  writeTimes(stage.work, timesOfServerLogs(inputs))
  const stopWatching = watchWrites(stage.simulator, (write) => history.push(write))
  for (const step of before) {
    if ('line' in step) {
      const { signal, exitCode, stdout, stderr } = await execute(step)
      expect(signal ?? exitCode, `${step.line}\n${stdout}\n${stderr}`).toBe(step.killAt ? 'SIGKILL' : (step.exit ?? 0))
    } else {
      history.push(step)
      await stage.apply(step)
    }
  }
  stopWatching()
  if (story.onAnotherMachine) rmSync(join(stage.work, 'home'), { recursive: true })
  if (story.consoleFiles) await writeConsoleFiles(root, stage.work)
  if (story.packsIncident) await packIncident(root, stage.work)
  const files = readFiles(stage.work, stage.anonymize)
  const times = readTimes(
    stage.work,
    Object.keys(files).filter((path) => path.startsWith('disks/')),
  )

  const steps: (Call | ClusterEvent)[] = []
  for (const step of story.steps.filter(isOffered)) {
    if ('line' in step) {
      const { exitCode, stdout } = await execute(step)
      const document = lastDocument(stage.anonymize(stdout))
      const values = Object.fromEntries((step.values ?? []).map((path) => [path, valueAt(document, path)]))
      expect(Object.values(values), `${step.line}\n${stdout}`).not.toContain(undefined)
      steps.push({ line: filled(step.line), exit: exitCode!, shape: withoutAdvice(shapeOf(document)), values })
    } else {
      steps.push(step)
      await stage.apply(step)
    }
  }
  const ending = {
    cluster: stage.cluster(),
    segments: stage.segments(),
    ...(story.endsRestored && { restored: stage.logDirs() }),
  }
  return { name, scenario, env, history, files, times, steps, ...ending }
}

/** JSON with a line for each member down to this depth: small, and still fit for a diff. */
function jsonLines(value: unknown, depth: number): string {
  const flat = JSON.stringify(value)
  if (depth === 0 || typeof value !== 'object' || value === null || flat.length < 1000) return flat
  const members = Object.entries(value).map(
    ([key, member]) => (Array.isArray(value) ? '' : `${JSON.stringify(key)}:`) + jsonLines(member, depth - 1),
  )
  return `${flat.at(0)}\n${members.join(',\n')}\n${flat.at(-1)}`
}

const offered = [...STORIES, ...GUIDED_STORIES, ...HOST_STORIES, ...STORED_STORIES].filter(({ before = [] }) =>
  before.every(isOffered),
)
const stories: RecordedStory[] = []

test.each(offered)('records $name', async (story) => {
  stories.push(await recordStory(story))
})

test('writes the recording', () => {
  expect(stories.length).toBe(offered.length)
  const recording: Recording = { commands: commands.flatMap(recordCommand), scenarios, stories }
  const text = jsonLines(JSON.parse(JSON.stringify(recording)), 6)
  writeFileSync(new URL(`releases/${RELEASE}.json`, import.meta.url), `${text}\n`)
})
