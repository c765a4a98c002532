import { type ReactElement, useContext, useEffect, useMemo, useState, useSyncExternalStore } from 'react'
import type { Document } from '../views/document.js'
import { sentenceLines } from '../views/layout/sentence.js'
import { bannerLines } from './components/banner.js'
import { Lines } from './components/line.js'
import { Pager } from './components/pager.js'
import { ChooseLeader } from './dialogs/choose-leader.js'
import { DryRun } from './dialogs/dry-run.js'
import { helpDocument } from './dialogs/help.js'
import { Incident } from './dialogs/incident.js'
import { QuestionDialog } from './dialogs/question.js'
import { HEADER_ROWS, Header, TABS, type Tab } from './header.js'
import { ConsoleContext, useConsole } from './hooks/use-console.js'
import { useNotice } from './hooks/use-notice.js'
import type { ConsoleModel } from './model/console-model.js'
import { skipOfferOf } from './model/skip-offer.js'
import { DisksTab } from './tabs/disks.js'
import { NodesTab } from './tabs/nodes.js'
import { PartitionsTab } from './tabs/partitions.js'
import { StepsTab } from './tabs/steps.js'
import { usePartitionList } from './tabs/use-partition-list.js'
import { type Look, LookContext } from './terminal/look.js'
import { Area, Room, Screen } from './terminal/screen.js'
import type { TerminalControl } from './terminal/terminal.js'
import { useKeys } from './terminal/use-keys.js'

interface AppProps {
  readonly model: ConsoleModel
  readonly look: Look
  readonly terminal: TerminalControl
}

export function App({ model, look, terminal }: AppProps) {
  const data = useSyncExternalStore(model.subscribe, model.current)
  const context = useMemo(() => ({ model, data }), [model, data])
  return (
    <ConsoleContext value={context}>
      <Screen look={look} onInterrupt={() => (data.work === null ? terminal.quit(0) : model.stopRun())}>
        <Console terminal={terminal} />
      </Screen>
    </ConsoleContext>
  )
}

const RUNNING = 'A recovery is running. Ctrl-C stops it cleanly.'

/** The header and the alarms, and below them a tab, a dialog, or a question of the driver. */
function Console({ terminal }: Pick<AppProps, 'terminal'>) {
  const { model, data } = useConsole()
  const { work, question, steps } = data
  const look = useContext(LookContext)
  const { width, height } = useContext(Room)
  const [tab, setTab] = useState<Tab>('Partitions')
  const [dialog, setDialog] = useState<ReactElement | null>(null)
  const [notice, tell] = useNotice()
  const list = usePartitionList()
  const { selection } = list

  const close = (): void => setDialog(null)
  const show = (title: string, document: Document): void =>
    setDialog(<Pager key={title} title={title} document={document} onClose={close} />)
  const open = (next: Tab) => (): void => {
    close()
    setTab(next)
  }
  const whenIdle = (action: () => void) => (): void => (work === null ? action() : tell(RUNNING))

  function recover(): void {
    open('Steps')()
    void model.recover(selection).then((isDone) => isDone && list.clearMarks())
  }

  function skip(): void {
    const assessment = steps.isCurrent ? steps.assessment : null
    const offer = assessment && skipOfferOf(assessment)
    if (assessment === null || offer === null) tell('The steps are being updated.')
    else if (offer.kind === 'none') tell(offer.reason)
    else void model.skip(offer.step, assessment)
  }

  function chooseLeader(): void {
    const { assessment = null, problems = [] } = data.outage ?? {}
    const partitions = list.targets()
    if (partitions.length === 0) tell('Select or mark a partition that is offline.')
    else if (assessment === null) tell(steps.problem ?? problems.at(-1) ?? 'The logs are being read.')
    else setDialog(<ChooseLeader {...{ assessment, partitions }} onClose={close} onChosen={tell} />)
  }

  // A dialog that was opened during a run must not hide what the run needs next, or how it has ended. `turn` changes
  // when the run asks a question, waits for work by hand, or ends.
  const turn = work === null ? null : (question?.id ?? work.isByHand)
  // biome-ignore lint/correctness/useExhaustiveDependencies: each change of `turn` closes the dialog.
  useEffect(() => setDialog(null), [turn])

  useKeys({ 'ctrl-z': whenIdle(terminal.suspend) })
  useKeys(
    {
      1: open('Partitions'),
      2: open('Steps'),
      3: open('Disks'),
      4: open('Nodes'),
      tab: open(TABS[TABS.indexOf(tab) + 1] ?? 'Partitions'),
      d: () => setDialog(<DryRun selection={selection} onClose={close} />),
      // While a leader is being chosen, r would recover without that choice.
      r: dialog?.type === ChooseLeader ? undefined : whenIdle(recover),
      s: whenIdle(skip),
      i: () => setDialog(<Incident onClose={close} />),
      '?': () => show('Keys', helpDocument(data.place)),
      q: whenIdle(() => terminal.quit(0)),
    },
    question === null && !list.isFiltering,
  )

  const isCovered = question !== null || dialog !== null
  const above = [
    ...(notice === null ? [] : sentenceLines(notice, width, 'marked').slice(0, 2)),
    ...bannerLines(
      data,
      { isOnSteps: tab === 'Steps', isCovered, width, rows: height < 30 || isCovered ? 3 : 6 },
      look,
    ),
  ]
  const body = { width, height: height - HEADER_ROWS - above.length }
  return (
    <>
      <Header tab={tab} marked={list.marks.size} unserved={list.groups['not served'].length} />
      <Lines lines={above} />
      <Area {...body} isShown={!isCovered}>
        {tab === 'Partitions' && (
          <PartitionsTab list={list} onChooseLeader={whenIdle(chooseLeader)} {...{ show, tell }} />
        )}
        {tab === 'Steps' && <StepsTab selection={selection} show={show} />}
        {tab === 'Disks' && <DisksTab show={show} />}
        {tab === 'Nodes' && <NodesTab show={show} />}
      </Area>
      <Area {...body} isShown={question === null && dialog !== null}>
        {dialog}
      </Area>
      {question !== null && (
        <Area {...body}>
          <QuestionDialog key={question.id} question={question} />
        </Area>
      )}
    </>
  )
}
