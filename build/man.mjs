// Part of `npm run build`: man pages and completions of both programs, out of their definitions in src/cli/programs.
//   node build/man.mjs [dist folder]
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))
const dist = resolve(process.argv[2] ?? join(root, 'dist'))
const load = (path) => import(pathToFileURL(join(dist, path)).href)

const { kafkaRecovery } = await load('cli/programs/kafka-recovery.js')
const { kafkaUncleanRecovery } = await load('cli/programs/kafka-unclean-recovery.js')
const { COMPLETION_SCRIPTS } = await load('cli/completion/scripts.js')
const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'))

const exitCodes = await exitCodesOf('docs/reference/scripts.md')

const files = new Map([
  // As each shell looks for them.
  ['completions/kafka-recovery.bash', `${COMPLETION_SCRIPTS.bash}\n`],
  ['completions/_kafka-recovery', `${COMPLETION_SCRIPTS.zsh}\n`],
  ['completions/kafka-recovery.fish', `${COMPLETION_SCRIPTS.fish}\n`],
])
// No command runs: what they are handed is not used.
for (const build of [kafkaRecovery, kafkaUncleanRecovery]) {
  const program = build({}, () => {})
  files.set(`man/${program.name()}.1`, manPage(program))
}
for (const folder of ['man', 'completions']) await mkdir(join(dist, folder), { recursive: true })
for (const [name, text] of files) await writeFile(join(dist, name), text)

/** Roff with the man macros. */
function manPage(program) {
  const help = program.createHelp()
  const commands = commandsBelow(program, help)
  const lines = [
    `.TH ${program.name().toUpperCase()} 1 "" "${program.name()} ${version}"`,
    '.nh',
    '.ad l',
    '.SH NAME',
    text(`${program.name()} - ${program.description().replace(/\.$/, '')}`),
    '.SH SYNOPSIS',
    ...[program, ...commands].flatMap((command) => synopsis(command, help)),
    '.SH OPTIONS',
    ...help.visibleOptions(program).flatMap((option) => described(option, help)),
    ...(commands.length === 0 ? [] : ['.SH COMMANDS']),
    ...commands.flatMap((command) => section(command, program, help)),
    '.SH EXIT STATUS',
    ...exitCodes.flatMap(([code, meaning]) => term(code, meaning)),
    '.SH ENVIRONMENT',
    ...term('KAFKA_RECOVERY_HOME', 'folder of journals, reports and profiles; without it the XDG folders are used'),
    '.SH EXAMPLES',
    ...textAfter(program).filter((line) => line !== 'Examples:'),
  ]
  return `${lines.join('\n')}\n`
}

/** Each command, and those of groups (`profiles add`). */
function commandsBelow(command, help) {
  const commands = help.visibleCommands(command).filter((sub) => sub.name() !== 'help')
  return commands.flatMap((sub) => [sub, ...commandsBelow(sub, help)])
}

function nameOf(command) {
  return command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`
}

function synopsis(command, help) {
  // A group does nothing by itself.
  if (command.commands.length > 0 && command.parent !== null && command.options.length === 0) return []
  const name = nameOf(command)
  return [`.B ${text(name)}`, text(help.commandUsage(command).slice(name.length).trim()), '.br']
}

/** Options that the program itself has are described once, and named here. */
function section(command, program, help) {
  const key = ({ flags, description }) => `${flags} ${description}`
  const common = new Set(help.visibleOptions(program).map(key))
  const options = help.visibleOptions(command)
  const shared = options.filter((option) => common.has(key(option))).map(({ long }) => long)
  return [
    `.SS "${text(nameOf(command).slice(program.name().length + 1))}"`,
    text(command.description()),
    ...help.visibleArguments(command).flatMap((one) => term(help.argumentTerm(one), help.argumentDescription(one))),
    ...options.filter((option) => !common.has(key(option))).flatMap((option) => described(option, help)),
    '.PP',
    text(`Also, as under OPTIONS: ${shared.join(', ')}`),
    ...textAfter(command),
  ]
}

function described(option, help) {
  return term(help.optionTerm(option), help.optionDescription(option))
}

function term(name, description) {
  return ['.TP', `.B ${text(name)}`, text(description)]
}

/** What the definition adds below its help, as commander prints it. */
function textAfter(command) {
  const added = []
  command.emit('afterHelp', { error: false, command, write: (part) => added.push(part) })
  return added.length === 0 ? [] : ['.PP', '.nf', ...added.join('').trim().split('\n').map(text), '.fi']
}

/** To roff a backslash begins an escape, a dash is a hyphen that no shell takes, and a dot or an apostrophe begins a request. */
function text(line) {
  return line.replaceAll('\\', '\\e').replaceAll('-', '\\-').replaceAll("'", '\\(aq').replace(/^\./, '\\&.')
}

/** The rows of the document's table, where scripts find them explained. */
async function exitCodesOf(document) {
  const [, table = ''] = (await readFile(join(root, document), 'utf8')).split('## Exit codes')
  const rows = table.split('\n##')[0].matchAll(/^\| ([\d, ]+?) +\| (.+?) +\|$/gm)
  const codes = Array.from(rows, ([, code, meaning]) => [code, meaning.replaceAll('`', '')])
  if (codes.length < 5) throw new Error(`${document} has no table of exit codes`)
  return codes
}
