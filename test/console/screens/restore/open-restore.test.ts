import { expect, it } from 'vitest'
import type { ConsoleData, RestoreState } from '../../../../src/console/model/console-data.js'
import { openRestore } from '../../../../src/console/screens/restore/restore-state.js'
import { held } from '../../../recovery/watch/watched-night.js'

// Proves that nothing takes a restore that is being done off the screen: it would say that nothing has been sent.

const RUNNING: RestoreState = { kind: 'running', waiting: null }

function opened(restore: RestoreState | null, list: Promise<void>) {
  let data = { restore, outage: null, watched: { snapshot: null } } as unknown as ConsoleData
  const screens: string[] = []
  const control = {
    get data() {
      return data
    },
    update(change: (now: ConsoleData) => ConsoleData) {
      data = change(data)
    },
    open: (screen: string) => void screens.push(screen),
    notice() {},
  }
  const journals = { storage: { list: () => list.then(() => []) }, processes: {} }
  return { control, screens, done: openRestore(control as never, { journals } as never) }
}

it('opened while it is being done it shows its progress', async () => {
  const { control, screens, done } = opened(RUNNING, Promise.resolve())
  await done
  expect(control.data.restore).toBe(RUNNING)
  expect(screens).toEqual(['restore'])
})

it('a preview that is read late does not replace it', async () => {
  const { promise, release } = held()
  const { control, done } = opened(null, promise)
  expect(control.data.restore).toEqual({ kind: 'reading' })
  control.update((data) => ({ ...data, restore: RUNNING }))
  release()
  await done
  expect(control.data.restore).toBe(RUNNING)
})
