import { expect, it, onTestFinished } from 'vitest'
import { WatchedNight } from '../../recovery/watch/watched-night.js'
import { NightConsole } from '../app/night-console.js'
import { DrawnConsole } from './shown-scenario.js'

function opened(): NightConsole {
  const console = new NightConsole(new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 100, 2: 80 }))
  onTestFinished(() => console.close())
  return console
}

it('d opens the dry run before the steps are known, and it fills when they are', async () => {
  const console = opened()
  const shown = () => new DrawnConsole(console.data, { columns: 80, rows: 24 }, console.screen).frame().text
  await console.press('d')
  expect(shown()).toContain('Dry run\nThe steps are being worked out.')
  await console.read()
  await expect.poll(shown).toMatch(/Dry run: .* 1 partition online/)
})

it('Plan offers its dry run on d, and keeps t', async () => {
  const console = opened()
  await console.read()
  await console.press('p')
  expect(console.hinted.find(({ hint }) => hint === 'dry run')?.keys).toEqual(['d', 't'])
})
