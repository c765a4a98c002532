import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { dialogFor } from '../../../src/console/components/dialog.js'
import type { Field } from '../../../src/console/state/form.js'
import { askingIn } from '../../../src/console/state/ui-state.js'
import { plainText } from '../../../src/views/layout/line.js'
import { WatchedNight } from '../../recovery/watch/watched-night.js'
import { NightConsole } from './night-console.js'

const [DOWN, RIGHT, LEFT] = ['\x1b[B', '\x1b[C', '\x1b[D']
const pasted = (text: string): string => `\x1b[200~${text}\x1b[201~`

let console: NightConsole
beforeEach(() => {
  console = new NightConsole(new WatchedNight({ 1: 'up' }))
})
afterEach(() => console.close())

function shown(): string {
  const { lines, footer = '' } = dialogFor(askingIn(console.ui)!, 60, console.view.look).within(18)
  return [...lines, footer].map(plainText).join('\n')
}

describe('a confirmation without a phrase', () => {
  it('takes the key y, but not one typed ahead, a pasted one or Enter', async () => {
    const answer = console.control.ask({ label: 'Start broker 1?', expected: 'y' })
    for (const keys of ['y', pasted('y'), '\r']) {
      await console.press(keys)
      expect(console.wanted).toBe('y')
    }
    await console.press('y')
    expect(await answer).toBe('y')
  })

  it('is cancelled by another letter', async () => {
    const answer = console.control.ask({ label: 'Start broker 1?', expected: 'y' })
    await console.press('')
    await console.press('ny')
    expect(await answer).toBeNull()
  })
})

describe('a form', () => {
  const broker = (id: number): Field => ({
    id: `${id}`,
    label: `Broker ${id}`,
    help: [{ sentence: `Help about ${id}.` }],
    choices: { intact: 'as it was', emptied: 'replaced', gone: 'never returns' },
    initial: '',
    isRequired: true,
  })
  const path: Field = { id: 'path', label: 'Mount', help: [], initial: '', isRequired: false }
  const open = (...fields: Field[]) => console.control.form({ title: 'Questions', body: [], fields })

  it('is not submitted while a required choice is open, and no key from before it showed answers one', async () => {
    const answers = open(broker(1), broker(2), path)
    await console.press('g')
    await console.press(`${pasted('gone')}\r\r`)
    expect(shown()).toMatch(
      /> Broker 1 +\( \) intact +\( \) emptied.*2 unanswered.*never returns.*Help about 1.*needs an answer/s,
    )
    await console.press(`g\r${RIGHT}${RIGHT}${RIGHT}${LEFT}\t/mnt${pasted('/a')}`)
    await console.press('\r')
    expect(await answers).toEqual({ 1: 'gone', 2: 'emptied', path: '/mnt/a' })
  })

  it('counts the details of an answer with their question', async () => {
    const answers = open(broker(1), { ...path, isDetail: true })
    await console.press('')
    await console.press(DOWN)
    expect(shown()).toMatch(/> Mount.*Question 1 of 1,/s)
    await console.press('\x1b')
    await answers
  })

  it('keeps the field under the cursor in sight among many, and esc cancels it', async () => {
    const answers = open(...Array.from({ length: 40 }, (_, index) => broker(index + 1)))
    await console.press('')
    await console.press(`${DOWN.repeat(29)}i`)
    expect(shown()).toMatch(/> Broker 30 +\(\*\) intact.*Question 30 of 40, 39 unanswered.*intact +as it was/s)
    await console.press('\x1b')
    expect(await answers).toBeNull()
  })
})
