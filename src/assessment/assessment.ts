import type { Reading } from '../incident/reading.js'
import type { Incident } from '../incident/record.js'
import type { Advice } from './steps/step.js'

/** The steps, with what they follow from. */
export interface Assessment extends Advice {
  readonly view: Reading
  readonly incident: Incident
}
