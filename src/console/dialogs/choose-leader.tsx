import { useCallback, useMemo } from 'react'
import type { Assessment } from '../../assessment/assessment.js'
import { type LeaderOption, type LeaderOptions, leaderOptions } from '../../assessment/leader-options.js'
import { chooseLeaders, type Draft, forget, takeOut } from '../../assessment/plan/draft.js'
import { partitionsText } from '../../assessment/steps/words.js'
import { partitionName, someNames, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { asSentence, count, counted, type ShownLoss } from '../../lib/text/wording.js'
import { type Document, sentences } from '../../views/document.js'
import type { Column } from '../../views/layout/columns.js'
import { type Span, span } from '../../views/layout/line.js'
import { truncationCell } from '../../views/partitions.js'
import { Pager } from '../components/pager.js'
import { Select } from '../components/select.js'
import { useAsync } from '../hooks/use-async.js'
import { useConsole } from '../hooks/use-console.js'

interface ChooseLeaderProps {
  readonly assessment: Assessment
  readonly partitions: readonly TopicPartition[]
  readonly onClose: () => void
  readonly onChosen: (notice: string) => void
}

interface Option {
  readonly label: string
  readonly leads: Span
  readonly cost: Span
  readonly help: Document
  /** How this option changes the operator's choices. Null if the broker can lead none of the partitions. */
  readonly choice: { readonly change: (draft: Draft) => Draft; readonly notice: string } | null
}

const COLUMNS: readonly Column<Option>[] = [
  { title: 'LEADER', cell: ({ label, choice }) => (choice === null ? span('muted', label) : label) },
  { title: 'LEADS', cut: 'end', cell: ({ leads }) => leads },
  { title: 'TRUNCATES', cell: ({ cost }) => cost },
]

/** Offers the recommendation and each broker, with what it costs. A choice changes the steps, and sends nothing. */
export function ChooseLeader({ assessment, partitions, onClose, onChosen }: ChooseLeaderProps) {
  const { model } = useConsole()
  const { value, problem } = useAsync(
    useCallback(() => runInSlices(leaderOptions(assessment, partitions), sharedSlices), [assessment, partitions]),
  )
  const options = useMemo(() => value && optionsOf(value, partitions), [value, partitions])
  const title = `Leader of ${partitionsText(partitions)}`
  if (options === null)
    return (
      <Pager title={title} document={sentences([problem ?? 'The costs are being worked out.'])} onClose={onClose} />
    )
  return (
    <Select
      title={title}
      columns={COLUMNS}
      options={options}
      initial={0}
      explain={(option) => option?.help ?? []}
      onSelect={({ choice }) => {
        if (choice === null) return
        model.choose(choice.change)
        onChosen(`${choice.notice} Nothing is sent yet: d shows the dry run, and r runs it.`)
        onClose()
      }}
      onCancel={onClose}
    />
  )
}

/** Formats a loss. All lower bounds have one form, because "unknown" would look worse than "at least 100" beside it. */
function costCell(loss: ShownLoss | null): Span {
  const isLowerBound = loss?.known === null && loss.all !== true && loss.allIn === undefined
  return isLowerBound ? span('unknown', `${count(loss.atLeast)} known, maybe more`) : truncationCell(loss)
}

function optionsOf({ recommended, brokers }: LeaderOptions, partitions: readonly TopicPartition[]): Option[] {
  const named = partitionsText(partitions)
  const byStep = Map.groupBy(recommended.verdicts, ({ leader, waitsFor }) =>
    waitsFor !== null ? `wait for broker ${waitsFor}` : leader === null ? 'decide later' : `elect broker ${leader}`,
  )
  const canLead = ({ plans }: LeaderOption): number => Number(plans.length > 0)
  return [
    {
      label: 'as recommended',
      leads: byStep.size === 1 ? [...byStep.keys()].join() : 'the best of each',
      cost: costCell(recommended.loss),
      help: sentences([
        'The steps choose what loses the fewest records. This undoes any choice by hand.',
        ...[...byStep].map(([what, some]) => asSentence(`${what}: ${someNames(some)}`)),
      ]),
      choice: { change: (draft) => forget(draft, partitions), notice: `The steps choose the leader of ${named}.` },
    },
    ...brokers.toSorted((a, b) => canLead(b) - canLead(a)).map((option) => brokerOption(option, partitions.length)),
    {
      label: 'no one',
      leads: span('muted', 'leave offline'),
      cost: '',
      help: sentences([`No step elects ${named}. Kafka may still do so when a replica returns.`]),
      choice: { change: (draft) => takeOut(draft, partitions), notice: `No step elects ${named}.` },
    },
  ]
}

function brokerOption({ broker, plans, loss, refused }: LeaderOption, total: number): Option {
  const [first] = refused
  const refusal =
    first && `Broker ${broker} cannot lead ${someNames(refused)}. ${partitionName(first)}: ${first.reason}.`
  const label = `broker ${broker}`
  if (plans.length === 0)
    return {
      label,
      leads: span('muted', 'cannot'),
      cost: '',
      help: sentences([refusal ?? null], 'warning'),
      choice: null,
    }
  const notice = `Broker ${broker} is to lead ${partitionsText(plans)}.`
  return {
    label,
    leads:
      first === undefined ? counted(total, 'partition') : span('warning', `${count(plans.length)} of ${count(total)}`),
    cost: costCell(loss),
    help: [
      ...sentences([`The steps elect broker ${broker} for ${someNames(plans)}, and wait for no other replica.`]),
      ...sentences(
        [loss.known === null ? 'A log that was not read may hold more records, which are truncated too.' : null],
        'unknown',
      ),
      ...sentences([loss.known === 0 ? null : 'The steps first save the truncated records that they can read.']),
      ...sentences([refusal ? `${refusal} Those stay as they are.` : null], 'warning'),
    ],
    choice: { change: (draft) => chooseLeaders(draft, plans), notice },
  }
}
