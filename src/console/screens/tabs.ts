import type { Tab } from '../components/header.js'
import type { UiState } from '../state/ui-state.js'

/** The top-level views, by digit. Their labels hold no counts, so the tab bar is the same in every state. */
export const TABS: readonly (Tab & { readonly screen: string })[] = [
  { screen: 'recovery', digit: 0, label: 'Recovery' },
  { screen: 'partitions', digit: 1, label: 'Partitions', short: 'Parts' },
  { screen: 'log-dirs', digit: 2, label: 'Log dirs', short: 'Dirs' },
  { screen: 'brokers', digit: 3, label: 'Brokers' },
  { screen: 'plan', digit: 4, label: 'Plan' },
  { screen: 'activity', digit: 5, label: 'Activity', short: 'Act.' },
  { screen: 'saved', digit: 6, label: 'Saved' },
]

/** The tab to mark: the top-level view that is shown, or from which the shown one was opened. */
export function tabOf({ stack }: UiState): string | undefined {
  return stack.findLast(({ screen }) => TABS.some((tab) => tab.screen === screen))?.screen
}
