import { expect, test } from 'vitest'
import { runs } from '../runs.js'
import { compareCosts } from './cost.js'
import { type Incident, incidentOf } from './incident.js'
import { type Caps, cappedRobot } from './low-caps.js'
import type { Failure } from './program.js'
import { partitionOf } from './records.js'
import { selectedSeeds } from './survey.js'
import { incidentOfCase, kill, LAGGING, replace, start, stop, write } from './written-incident.js'

// No cap costs a record without the operator's consent (docs/contributing/caps.md).

const { robot, withCaps } = await cappedRobot()

async function recovered(incident: Incident, caps: Caps = {}) {
  const reasons = new Set<string>()
  /** The partitions whose unsaved records a start has named as the risk that the operator accepts. */
  const consented = new Set<string>()
  const outcome = await withCaps(caps, () =>
    robot.runRobot(incident, (world, beforeRequest, readsControllers) =>
      robot.modelProgram(world, beforeRequest, readsControllers, ({ steps }) => {
        for (const { reason, state, accept, action } of steps) {
          reasons.add(reason)
          if (state === 'ready' && action.kind === 'start' && accept.includes('unreadLog'))
            for (const { topic, partition } of action.unsaved?.partitions ?? []) consented.add(`${topic}-${partition}`)
        }
      }),
    ),
  )
  return { ...outcome, consented, kinds: outcome.failures.map(({ kind }) => kind), said: [...reasons].join('\n') }
}

/** The killed last leader has lost 8 of the 10 committed records that broker 2 holds. */
const TORN = incidentOfCase({
  partitions: [[1, 2]],
  history: [write(10), stop(2), kill(1), { loseTail: { broker: 1, topic: 't', partition: 0, records: 8 } }, start(2)],
})
const EMPTIED = {
  ...incidentOfCase({ partitions: [[1, 2, 3]], history: [...LAGGING, replace(1), start(1), write(4)] }),
  hasProducers: true,
}

const incidents = [TORN, EMPTIED]
for (const seed of selectedSeeds(runs(24))) incidents.push(await incidentOf(seed))
type Recovered = Awaited<ReturnType<typeof recovered>>
const usual = new Map<Incident, Recovered>()
for (const incident of incidents) usual.set(incident, await recovered(incident))

test('the caps on memory and on work at once change nothing', async () => {
  const caps = {
    'update NAMED_IN_TIMELINE': 0,
    'partition MAX_KEY_OFFSETS': 0,
    'world PARTITIONS_BETWEEN_YIELDS': 1,
    'observe-partitions STRIDE': 1,
    'detect STRIDE': 1,
    'shared-parts MAX_CACHED': 1,
    'replica-log SHARED_EPOCHS': 0,
    'look HOSTS_AT_ONCE': 1,
  }
  for (const [incident, { steps, cost, kinds }] of usual) {
    const low = await recovered(incident, caps)
    expect.soft(low, `ROBOT_SEED=${incident.seed}\n${low.story}`).toMatchObject({ steps, cost, kinds })
  }
})

interface Lowered {
  readonly caps: Caps
  /** What a step says if the recovery is worse for it. Absent: it is never worse. */
  readonly says?: string
}

const NO_PRECAUTION = { 'precaution PRECAUTION_SECONDS': 0 }

const LOWERED: Record<string, Lowered> = {
  'time of the precaution': { caps: NO_PRECAUTION, says: 'not saved, and lost if' },
  'bytes before an urgent stop': { caps: { 'save-rules URGENT_SAVE_BYTES': 0 } },
  'offsets of an unknown branch': { caps: { 'precaution NEWEST_OF_BRANCH': 1 } },
  'saves of an emptied leader': { caps: { 'findings MAX_SAVES_OF_EMPTIED_LEADER': 1 } },
  'orders of starts': {
    caps: { 'path MAX_BROKERS_TO_PERMUTE': 1, 'path MAX_PASSES': 1 },
    says: 'every order of starts',
  },
  'steps of a forecast': { caps: { 'advise STEPS_PER_BROKER': 0, 'advise OTHER_STEPS': 1 }, says: 'reached its limit' },
  'bytes of an inspection': { caps: { 'inspect-dirs EXTRA_BYTES': 0 } },
  'readings and elections': { caps: { 'read-logs MAX_READS': 1, 'election ELECTION_ATTEMPTS': 1 } },
  waits: { caps: { 'node-state SILENCE_MS': 1, 'observe-brokers ASKED_FOR_MS': 1 } },
}

/** The kinds of failure that the low caps add, without the truncations by a start whose risk has named those records. */
function failuresWithoutConsent(low: Recovered, before: Recovered): string[] {
  const isConsented = ({ kind, detail }: Failure) =>
    kind === 'cut unsaved by start' && detail.split(' ').every((record) => low.consented.has(partitionOf(record)))
  return low.failures.flatMap((failure) =>
    before.kinds.includes(failure.kind) || isConsented(failure) ? [] : failure.kind,
  )
}

test.each(Object.entries(LOWERED))('a low cap on the %s costs no record without consent', async (_, { caps, says }) => {
  for (const [incident, before] of usual) {
    const low = await recovered(incident, caps)
    const isSaid = says !== undefined && low.said.includes(says)
    // Mishaps strike at a step's number, so two recoveries with other steps do not meet the same ones.
    const isDearer = !isSaid && incident.mishaps.length === 0 && compareCosts(low.cost, before.cost) > 0
    const found = [...failuresWithoutConsent(low, before), ...(isDearer ? ['dearer'] : [])]
    expect.soft(found.join(), `ROBOT_SEED=${incident.seed}\n${low.story}`).toBe('')
  }
})

test('all of these low caps together cost no record without consent', async () => {
  const caps = Object.assign({}, ...Object.values(LOWERED).map((one) => one.caps))
  for (const [incident, before] of usual) {
    const low = await recovered(incident, caps)
    expect.soft(failuresWithoutConsent(low, before).join(), `ROBOT_SEED=${incident.seed}\n${low.story}`).toBe('')
  }
})

test('records beyond the precaution need consent before the start, and are counted after it', async () => {
  expect(usual.get(TORN)).toMatchObject({ kinds: [], consented: new Set() })
  const { story, consented } = await recovered(TORN, NO_PRECAUTION)
  expect([...consented]).toEqual(['t-0'])
  expect(story).toMatch(
    /Up to 9 records .* not saved.*Truncated [a-z ]*8 offsets in 1 partition\s+Saved +1 of them.*exit 1/s,
  )
})

test('a cap that has been renamed fails the test', async () => {
  await expect(recovered(TORN, { 'path NO_SUCH_CAP': 1 })).rejects.toThrow('NO_SUCH_CAP')
})
