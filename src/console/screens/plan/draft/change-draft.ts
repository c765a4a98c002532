import type { Draft } from '../../../../assessment/plan/draft.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'

/** Changes the choices made by hand. They are saved by what watches the data (draft-keeper.ts). */
export function changeDraft(control: ConsoleControl<ConsoleData>, change: (draft: Draft) => Draft): void {
  control.update((data) => {
    const draft = data.draft === null ? null : change(data.draft)
    return draft === data.draft ? data : { ...data, draft }
  }, 'now')
}
