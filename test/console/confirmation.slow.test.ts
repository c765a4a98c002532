import { expect, test } from 'vitest'
import { played } from '../cli/played.js'
import { Random } from '../robot/random.js'
import { calmNight } from '../terminal/harness/calm-night.js'
import { answerQuestions, confirm, KEY, press, promptOn, readConfirmation } from '../terminal/harness/operate.js'
import { shownConsole } from './shown-console.js'

/** A console at the approval of an election. */
async function atApproval(opening: Parameters<typeof shownConsole>[1] = { columns: 140, rows: 60 }) {
  const night = await played(calmNight())
  const screen = await shownConsole(night, opening)
  screen.send('r')
  await answerQuestions(screen)
  return { night, screen }
}

test('a wrong phrase, a paste and Ctrl-C send nothing, and the typed phrase elects', async () => {
  const { night, screen } = await atApproval()
  const { phrase } = await readConfirmation(screen)
  expect(phrase).toBe('recover prod')
  await press(screen, 'yes\r', 'Nothing was sent.')
  screen.paste(`${phrase}\r`)
  await screen.waitFor('Pasted text does not count')
  // A terminal that does not mark pastes.
  screen.send(`${' '.repeat(80)}${phrase}\r`)
  await press(screen, KEY.ctrlC, 'You have stopped the recovery')
  expect([night.writes, screen.terminal.quit.mock.calls]).toEqual([[], []])
  screen.send('r')
  await confirm(screen)
  await screen.waitFor('No step is left. ')
  expect(night.writes).toContain('ElectLeaders')
})

test('a dialog that was opened during a run does not hide its result', async () => {
  const screen = await shownConsole(await played(calmNight()), { columns: 140, rows: 60 })
  screen.send('r?')
  await answerQuestions(screen)
  await confirm(screen)
  await screen.waitFor('FINISHED')
})

test('a phrase that was typed ahead of its question does not count', async () => {
  const night = await played(calmNight())
  const screen = await shownConsole(night, { columns: 140, rows: 60 })
  const end = screen.model.subscribe(() => {
    if (screen.model.current().question?.kind !== 'confirmation') return
    end()
    // After React has mounted the question, and before a person could have seen it.
    setImmediate(() => screen.send('recover prod\r'))
  })
  screen.send('r')
  expect((await readConfirmation(screen)).text).toContain('What you typed did not count')
  await press(screen, 'x', /"recover prod": x/)
  expect(night.writes).toEqual([])
})

test.each(['before', 'after'])('a phrase that is typed just %s a resize is refused with a message', async (when) => {
  const { night, screen } = await atApproval()
  if (when === 'before') await press(screen, 'recover prod', '": recover prod')
  screen.resize(139, 60)
  if (when === 'after') screen.send('recover prod')
  await screen.waitFor(/"recover prod": ?\W?\n.*What you typed did not count/)
  expect(night.writes).toEqual([])
  await confirm(screen)
  await screen.waitFor('FINISHED')
})

test('a confirmation counts only after all of it was on the screen, and again after each resize', async () => {
  const night = await played(calmNight())
  const screen = await shownConsole(night, { columns: 60, rows: 20 })
  // Each choice by hand adds a sentence, so that the approval is longer than the screen.
  await press(screen, 'al', 'as recommended')
  await press(screen, 'j\r', 'Broker 1 is to lead')
  screen.send('r')
  await answerQuestions(screen)
  expect(promptOn(screen.lines())).toBe('unread')
  screen.send('recover prod\r')
  const { text } = await readConfirmation(screen)
  expect(text).toContain('Consumers may repeat or skip')
  await press(screen, 'recover prod', '": recover prod')
  screen.resize(40, 10)
  await screen.waitFor('Too small: 40x10')
  screen.send('\r')
  screen.send('recover prod\r')
  screen.resize(60, 20)
  await screen.waitFor('Press PgDn to read the rest')
  await press(screen, `\r${KEY.esc}`, 'You have not confirmed')
  expect(night.writes).toEqual([])
})

test('a question about a disk has no default, so Enter alone declares nothing', async () => {
  const night = await played({
    ...calmNight(),
    brokers: [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/d'] })),
  })
  const screen = await shownConsole(night)
  await press(screen, 'r', (lines) => promptOn(lines) === 'choice')
  await press(screen, `\r\r${KEY.down}`, /^> +intact/m)
  await press(screen, KEY.esc, 'You have not confirmed')
  expect(screen.model.current().steps.assessment?.incident.remembered.declarations ?? []).toEqual([])
})

test('a read-only console shows the dry run, and refuses the election', async () => {
  const night = await played(calmNight())
  const screen = await shownConsole(night, { columns: 120, rows: 40, place: { readOnly: true } })
  expect(screen.text()).toContain('READ-ONLY')
  await press(screen, 'd', /Dry run: \d+ steps bring 14 partitions online/)
  await press(screen, 'r', 'read-only: nothing is changed')
  expect(night.writes).toEqual([])
})

const KEYS = [...'rrrrllldsiat  /?1234jky', '\r', '\r', '\r', '\t', '\x7f', ...Object.values(KEY), 'yes', 'skip']

test.each([1, 2])('random keys and pastes write nothing, and never break the layout (seed %i)', async (seed) => {
  const random = new Random(seed)
  const { night, screen } = await atApproval({ columns: 80, rows: 24 })
  await readConfirmation(screen)
  for (let keys = 0; keys < 250; keys += 1) {
    if (random.chance(0.05)) screen.paste(random.pick(['recover prod\r', 'yes\r', 'r\rrecover prod\r'])!)
    else screen.send(random.pick(KEYS)!)
    await new Promise((resolve) => setTimeout(resolve, 4))
    expect([screen.drawn().length, Math.max(...screen.drawn().map(({ length }) => length))], screen.text()).toEqual([
      23, 79,
    ])
  }
  await screen.close()
  expect(night.writes).toEqual([])
})
