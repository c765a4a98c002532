import type { Alarm } from '../../../incident/detectors/alarm.js'
import { emptiedBrokersUnsafeToStart } from '../../../incident/detectors/seen-empty.js'
import { acknowledgeWiped } from '../../../incident/incident-stores.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { byTopicPartition, partitionName, someNames, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import { errorText } from '../../../lib/text/error-text.js'
import { count } from '../../../lib/text/wording.js'
import { lastOf } from '../../app/list-screen.js'
import type { ActionContext } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { RECOVERY_SCREEN } from '../listing/open-recovery.js'
import { openPlan } from '../plan/draft/open-plan.js'

type Context = ActionContext<ConsoleData>

/** The alarm that the keys are about. Null: there is none, or it leaves nothing offline. */
export function openedAlarm({ alarmOpened, outage }: ConsoleData): Alarm | null {
  return withAlarmsOf(alarmOpened ?? outage?.alarms[0] ?? null, outage)
}

/** An alarm with every offline partition that any alarm has named for its broker. Null: there is none. */
export function withAlarmsOf(alarm: Alarm | null, outage: ConsoleData['outage']): Alarm | null {
  if (alarm?.broker == null || outage?.assessment == null) return null
  const { incident, reading } = outage.assessment
  const seenEmpty = emptiedBrokersUnsafeToStart(incident.remembered.seenEmpty, reading.snapshot)
  // An alarm ends when its broker stops, which is when its partitions can be elected.
  const parts = [alarm, ...outage.alarms, ...seenEmpty].filter(({ broker }) => broker === alarm.broker)
  const named = parts.flatMap(({ partitions }): readonly TopicPartition[] => partitions)
  const offline = named.filter((one) => findPartition(outage.partitions, one) !== undefined)
  const partitions = [...new Map(offline.map((one) => [partitionName(one), one])).values()].sort(byTopicPartition)
  return partitions.length === 0 ? null : { ...alarm, partitions }
}

/** Ways out of an alarm by hand, beside the steps. */
export function alarmActions(services: ConsoleServices): Action<Context>[] {
  const alarmOf = remembering(openedAlarm)
  return [
    {
      id: 'alarm.plan',
      keys: ['p'],
      label: 'plan exactly the partitions of the alarm',
      changes: true,
      hint: 'plan by hand',
      hintOrder: 20,
      scope: RECOVERY_SCREEN,
      enabled: ({ data }) => alarmOf(data) !== null || 'no alarm leaves anything to plan',
      run({ control, data }) {
        const alarm = alarmOf(data)
        if (alarm === null) return
        const { broker, partitions } = alarm
        const title = `the ${count(partitions.length)} of the alarm about broker ${broker}`
        openPlan(control, services, { title, partitions })
      },
    },
    {
      id: 'alarm.acknowledge',
      keys: ['a'],
      label: 'acknowledge the wiped partitions: their loss is known',
      scope: RECOVERY_SCREEN,
      enabled: ({ data }) => wipedIn(data).length > 0 || 'no alarm needs an acknowledgement',
      run: (context) => acknowledge(context, services),
    },
  ]
}

/** Every frame asks which keys work, and an alarm can name many partitions. */
function remembering<T>(of: (data: ConsoleData) => T | null): (data: ConsoleData) => T | null {
  const last = lastOf<T | null>()
  return (data) => last([data.alarmOpened, data.outage], () => [of(data)])[0] ?? null
}

function wipedIn({ outage }: ConsoleData): readonly TopicPartition[] {
  return outage?.alarms.find(({ code }) => code === 'wiped')?.partitions ?? []
}

/** Asks first: afterwards nothing says any more what may still be saved. Kept on this machine alone; nothing is sent. */
async function acknowledge({ control, data }: Context, { live, recordPorts }: ConsoleServices): Promise<void> {
  if (data.outage === null) return
  const asked = new Set(wipedIn(data).map(partitionName))
  const answer = await control.ask({
    title: 'Acknowledge the wiped partitions',
    label: 'Have you saved what can be saved of them?',
    body: [{ sentence: 'The console and status then stop reporting these partitions. Their records are lost.' }],
    expected: 'y',
    otherwise: 'keep the alarm',
  })
  if (answer === null) return
  const more = wipedIn(control.data).filter((one) => !asked.has(partitionName(one)))
  if (more.length > 0) {
    return control.notice(`Not acknowledged: ${someNames(more)} lost records, too, since you were asked.`, 'danger')
  }
  await acknowledgeWiped(recordPorts.memory, data.outage.clusterId).then(
    () => {
      live.outdate()
      control.update((data) => ({ ...data, wipedKnownAt: new Date() }))
      control.notice('You have acknowledged the wipe, and these partitions are no longer reported.', 'ok')
    },
    (error: unknown) => control.notice(`This cannot be kept: ${errorText(error)}`, 'warning'),
  )
}
