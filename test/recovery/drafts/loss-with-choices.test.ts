import { expect, it } from 'vitest'
import { chooseLeader, emptyDraft, takeOut } from '../../../src/assessment/drafts/draft.js'
import { lossWithChoices } from '../../../src/assessment/drafts/loss-with-choices.js'
import { lossOver } from '../../../src/assessment/drafts/topic-roll-up.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { settled, WatchedNight } from '../live/watched-night.js'

it('a choice by hand counts with its own loss in the sums of groups and lists, one taken out with none', async () => {
  const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 100, 2: 80 }).add('b', 0, { 1: 50, 2: 60 })
  const live = night.diagnose()
  night.show(true)
  await settled()
  const diagnosis = live.current()!
  live.stop()
  const a = diagnosis.groups.find(({ id }) => id === 'A')!
  expect(a.loss).toEqual({ atLeast: 0, open: false })
  const evidence = diagnosis.partitions[0]!.decided!.evidence!
  const chosen = chooseLeader(emptyDraft('night'), evidence, 2, diagnosis.context)
  if (chosen.kind !== 'draft') throw new Error(chosen.reason)
  expect(lossWithChoices(a, diagnosis, chosen.draft)).toEqual({ atLeast: 20, open: false })
  const entryOf = (one: { topic: string; partition: number }) => chosen.draft.entries.get(partitionName(one))?.choice
  expect(lossOver(a.partitions, entryOf)).toEqual({ atLeast: 20, open: false })
  const without = takeOut(chosen.draft, [evidence.state])
  expect(lossWithChoices(a, diagnosis, without)).toEqual({ atLeast: 0, open: false })
})
