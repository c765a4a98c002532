import { type Assessment, assess } from '../../src/assessment/assessment.js'
import { chooseLeader, type Draft, emptyDraft, takeOut } from '../../src/assessment/plan/draft.js'
import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { contradictions } from './contradictions.js'
import { Random } from './random.js'

/** The draft with more choices. The older ones stay, so some are outdated. */
function withChoices(draft: Draft, { reading }: Assessment, random: Random): Draft {
  let next = draft
  for (const evidence of reading.logs.values()) {
    if (evidence.state.leader !== null || random.chance(0.6)) continue
    const chosen = chooseLeader(next, evidence, random.pick(evidence.state.replicas)!, reading.planning)
    if (random.chance(0.2)) next = takeOut(next, [evidence.state])
    else if (chosen.kind === 'draft') next = chosen.draft
  }
  return next
}

/**
 * Where a view contradicts a step in one recovery, with or without random choices of leaders.
 * @param seen receives the kinds of verdict and of choice that occurred
 */
export function contradictionsDuring(
  assessments: readonly Assessment[],
  seed: number,
  seen: Set<string | undefined>,
): string[] {
  const found: string[] = []
  const random = new Random(seed)
  const none = emptyDraft(`SIMULATED-robot-${seed}`)
  let draft = none
  for (const [read, plain] of assessments.entries()) {
    draft = withChoices(draft, plain, random)
    const chosen = assess(plain.reading, plain.incident, draft)
    const elected = chosen.steps.filter(({ kind }) => kind === 'elect' || kind === 'recreate')
    const takenOut = chosen.verdicts.all.filter(({ choice }) => choice?.kind === 'takenOut').map(partitionName)
    const lines = [
      ...contradictions(plain, none),
      ...contradictions(chosen, draft).map((line) => `${line}, with choices`),
      ...elected
        .flatMap(({ partitions }) => partitions.map(partitionName))
        .filter((name) => takenOut.includes(name))
        .map((name) => `${name} is elected although it was taken out`),
    ]
    found.push(...lines.map((line) => `read ${read}: ${line}`))
    for (const { kind, choice } of chosen.verdicts.all) seen.add(kind).add(choice?.kind)
  }
  return found
}
