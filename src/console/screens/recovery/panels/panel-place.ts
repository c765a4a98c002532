import type { AppView } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'

/** What every panel of the Recovery screen gets. Its size includes its borders. */
export interface PanelPlace {
  readonly view: AppView<ConsoleData>
  readonly width: number
  readonly height: number
}
