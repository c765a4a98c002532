import { Writable } from 'node:stream'
import { useStdout } from 'ink'
import { useContext, useEffect, useMemo, useState } from 'react'
import { isTyped } from '../../lib/text/wording.js'
import type { Document } from '../../views/document.js'
import type { Column } from '../../views/layout/columns.js'
import { span } from '../../views/layout/line.js'
import { type Hint, Hints } from '../components/hints.js'
import { Lines, TextLine } from '../components/line.js'
import { usePanelLines, useScroll } from '../components/pager.js'
import { FRAME, Panel } from '../components/panel.js'
import { Select } from '../components/select.js'
import { edited, TextField } from '../components/text-field.js'
import type { OpenQuestion } from '../model/console-data.js'
import { Redraws, Room } from '../terminal/screen.js'
import { HasKeyboard, useKeyPresses, useKeys } from '../terminal/use-keys.js'
import { useDryRunDocument } from './dry-run.js'

type Asking<Kind> = { readonly question: OpenQuestion & { readonly kind: Kind } }

/** A question of the driver. Esc cancels it, which sends nothing. */
export function QuestionDialog({ question }: { readonly question: OpenQuestion }) {
  const redraws = useContext(Redraws)
  const hasKeyboard = useContext(HasKeyboard)
  const drawnMs = useDrawn(true)
  const [hasTyped, setHasTyped] = useState(false)
  useKeyPresses(({ text }) => setHasTyped(hasTyped || text !== ''))
  // React's `key` restarts the confirmation after a redraw, since lines that were seen at the old size no longer count.
  if (question.kind === 'confirmation') return <Confirmation key={redraws} question={question} hasTyped={hasTyped} />
  // A question can appear at any moment, and a key that was meant for the list must not answer it.
  return (
    <HasKeyboard value={hasKeyboard && drawnMs !== null}>
      {question.kind === 'choice' ? <Choice question={question} /> : <FreeText question={question} />}
    </HasKeyboard>
  )
}

/** Ink draws a frame up to 34 ms late. A question waits this long, and then until the output is flushed. */
const DRAWN_MS = 150

/** Returns the time at which the terminal showed the frame in which `isRendered` became true. Null until then. */
function useDrawn(isRendered: boolean): number | null {
  const { stdout } = useStdout()
  const [drawnMs, setDrawnMs] = useState<number | null>(null)
  useEffect(() => {
    if (!isRendered) return undefined
    const done = () => setDrawnMs(performance.now())
    const isBehind = () => stdout instanceof Writable && stdout.writableLength > 0
    const timer = setTimeout(() => (isBehind() ? stdout.write('', done) : done()), DRAWN_MS)
    return () => clearTimeout(timer)
  }, [isRendered, stdout])
  return drawnMs
}

const CHOICE_COLUMNS: readonly Column<readonly [string, string]>[] = [
  { title: 'ANSWER', cell: ([answer]) => answer },
  { title: 'MEANING', min: 20, want: 'rest', cell: ([, meaning]) => meaning },
]

const HOW_TO_ANSWER = { sentence: 'Select an answer with the arrow keys, and then press Enter.', token: 'key' } as const

function Choice({ question: { title, body, choices, initial, answer } }: Asking<'choice'>) {
  const options = useMemo(() => Object.entries(choices), [choices])
  return (
    <Select<readonly [string, string]>
      title={title}
      columns={CHOICE_COLUMNS}
      options={options}
      initial={options.findIndex(([choice]) => choice === initial)}
      explain={(option) => [option ? { sentence: option.join(': '), token: 'title' } : HOW_TO_ANSWER, ...body]}
      onSelect={([choice]) => answer(choice)}
      onCancel={() => answer(null)}
    />
  )
}

/** The rows below a question's panel: the line of text, and the hints. */
const PROMPT_ROWS = 2

function FreeText({ question: { title, body, label, initial, answer } }: Asking<'text'>) {
  const height = useContext(Room).height - PROMPT_ROWS
  const lines = usePanelLines(body)
  const { shown, more } = useScroll(lines, height - FRAME.height, Infinity, false)
  const [text, setText] = useState(initial)
  useKeyPresses((press) => setText(edited(text, press)))
  useKeys({ enter: () => answer(text.trim()), esc: () => answer(null) })
  return (
    <>
      <Panel title={title} footer={more} height={Math.min(height, lines.length + FRAME.height)}>
        <Lines lines={shown} />
      </Panel>
      <TextField label={label} value={text} />
      <Hints
        hints={[
          ['enter', text === '' ? 'go on without' : 'go on'],
          ['esc', 'cancel'],
        ]}
      />
    </>
  )
}

const NO_DETAILS: Document = []
const NOT_COUNTED = 'What you typed did not count. Type it at the prompt.'

/**
 * Asks the operator to type a phrase. It counts only if it is typed after every line of the question has been on the
 * screen. Until then there is no prompt, and only the keys that scroll or cancel work. A paste never counts.
 * `hasTyped` means that the operator had typed something before a redraw started this confirmation again.
 */
function Confirmation({ question, hasTyped }: Asking<'confirmation'> & { readonly hasTyped: boolean }) {
  const { phrase, others = {}, answer } = question
  const isShown = useContext(HasKeyboard)
  const height = useContext(Room).height - PROMPT_ROWS
  const dryRun = useDryRunDocument(question.dryRun)
  const required = usePanelLines(useMemo(() => [...question.body, ...(dryRun?.summary ?? [])], [question.body, dryRun]))
  const optional = usePanelLines(dryRun?.remarks ?? question.details ?? NO_DETAILS)
  const lines = useMemo(() => [...required, ...optional], [required, optional])

  const rows = height - FRAME.height
  const [seen, setSeen] = useState(0)
  const isRead = seen >= required.length
  // While lines are unread, the End key moves by only one page, so that it cannot jump over them.
  const { shown, end, more } = useScroll(lines, rows, isRead ? Infinity : rows, false)
  if (isShown && end > seen) setSeen(end)

  const promptedMs = useDrawn(isRead)

  const [text, setText] = useState('')
  const [refusal, setRefusal] = useState(hasTyped ? NOT_COUNTED : null)
  useKeyPresses((press) => {
    if (press.name === 'esc') return answer(null)
    if (promptedMs === null || press.atMs < promptedMs) return setRefusal(press.text === '' ? refusal : NOT_COUNTED)
    if (press.name === 'paste') return setRefusal('Pasted text does not count. Type it.')
    const typed = [phrase, ...Object.keys(others)].find((one) => isTyped(text, one))
    if (press.name === 'enter' && typed !== undefined) return answer(typed)
    setRefusal(press.name === 'enter' ? `Nothing was sent. Type "${phrase}" and Enter, or press Esc.` : null)
    setText(press.name === 'enter' ? '' : edited(text, press))
  })

  const hints = Object.entries(others).map(([word, effect]): Hint => [`"${word}"`, effect])
  return (
    <>
      <Panel
        title={dryRun === null ? question.title : `${question.title}: ${dryRun.title}`}
        footer={more}
        height={Math.min(height, lines.length + FRAME.height)}
      >
        <Lines lines={shown} />
      </Panel>
      {promptedMs === null ? (
        <TextLine line={isRead ? '' : [span('marked', ' Press PgDn to read the rest. Then you can confirm.')]} />
      ) : (
        <TextField label={`Type "${phrase}":`} value={text} />
      )}
      {refusal === null ? (
        <Hints
          hints={promptedMs === null ? [['esc', 'cancel']] : [...hints, ['enter', 'confirm'], ['esc', 'cancel']]}
        />
      ) : (
        <TextLine line={[' ', span('warning', refusal)]} />
      )}
    </>
  )
}
