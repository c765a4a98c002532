import { isReplayedOnRequest } from '../../kafka/cluster/system-topics.js'
import { offsetsText } from '../../lib/text/wording.js'
import type { OptionsQuestion, OptionsReply } from '../../recovery/drive/ports/operator.js'
import { sentences } from '../../views/document.js'
import { duplicateOutputText, saveRoomText } from '../../views/recovery-costs.js'
import type { ConsoleControl } from '../app/screen.js'
import type { ConsoleData } from '../model/console-data.js'
import type { Field } from '../state/form.js'

/** No letter can open the form, since the approval takes a typed phrase. */
export const OPTIONS_KEY = 'ctrl+o'

const REPLAY_CHOICES = {
  replay: 'append the truncated records to the topic again',
  skip: 'leave them out; they stay saved, and can be replayed later',
}

/** One field for each topic that may be replayed, and one for the folder of the saves. Null: the form was cancelled. */
export async function askOptions(
  control: ConsoleControl<ConsoleData>,
  { preview, current, problem }: OptionsQuestion,
): Promise<OptionsReply | null> {
  const offered = preview.dryRun.topicsToReplay.filter(({ topic }) => !isReplayedOnRequest(topic))
  const topics = offered.map(
    ({ topic, offsets }): Field => ({
      id: `topic ${topic}`,
      label: topic,
      help: [
        ...sentences(
          [duplicateOutputText(preview.preflight?.transactional.get(topic) ? [topic] : [], 'choose skip')],
          'warning',
        ),
        ...sentences([
          offsets === null ? 'Its logs are not all read yet.' : `The leaders lack up to ${offsetsText(offsets)}.`,
        ]),
      ],
      choices: REPLAY_CHOICES,
      initial: current.topicsNotReplayed.includes(topic) ? 'skip' : 'replay',
      isRequired: true,
    }),
  )
  const folder: Field = {
    id: 'folder',
    label: 'Save records in',
    help: sentences(['Later saves go below this folder. Earlier ones stay where they are.', saveRoomText(preview)]),
    initial: current.salvageFolder,
    isRequired: true,
  }
  const body = [...sentences([problem], 'danger'), ...sentences(['These options hold for the rest of this incident.'])]
  const answers = await control.form({
    title: 'What is replayed, and where records are saved',
    body,
    fields: [...topics, folder],
  })
  if (answers === null) return null
  const names = new Set([...current.topicsNotReplayed, ...topics.map(({ label }) => label)])
  return {
    salvageFolder: answers.folder ?? current.salvageFolder,
    topicsNotReplayed: [...names].filter((topic) => answers[`topic ${topic}`] !== 'replay'),
  }
}
