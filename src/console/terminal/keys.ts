/** Every key of the console, with its one meaning. The help and the key reference are made from this table. */
export const KEYS = [
  { names: ['1', '2', '3', '4'], label: '1 2 3 4', meaning: 'show Partitions, Steps, Disks or Nodes' },
  { names: ['tab'], label: 'tab', meaning: 'show the next tab' },
  { names: ['up', 'down', 'k', 'j'], label: 'up down k j', meaning: 'move by one row' },
  { names: ['pageup', 'pagedown'], label: 'pgup pgdn', meaning: 'move by one page' },
  { names: ['home', 'end'], label: 'home end', meaning: 'move to the first or the last row' },
  { names: ['enter'], label: 'enter', meaning: 'open the selected row, or answer a question' },
  { names: ['esc'], label: 'esc', meaning: 'go back: close a dialog, or else clear the filter, or else the marks' },
  { names: ['/'], label: '/', meaning: 'filter the partitions by name or state' },
  { names: ['space'], label: 'space', meaning: 'mark or unmark the selected partition, unless it is in sync' },
  { names: ['t'], label: 't', meaning: 'mark or unmark all such partitions of its topic' },
  { names: ['a'], label: 'a', meaning: 'mark or unmark all such partitions in the list' },
  { names: ['l'], label: 'l', meaning: 'choose the leader of the marked partitions, or else of the selected one' },
  { names: ['d'], label: 'd', meaning: 'show the dry run for the marked partitions, or else for all' },
  { names: ['r'], label: 'r', meaning: 'recover the marked partitions, or else all; it asks before it writes' },
  { names: ['s'], label: 's', meaning: 'skip the next step if it is optional, or undo earlier skips; it asks first' },
  { names: ['i'], label: 'i', meaning: 'show the incident: alarms, losses, timeline and saved records' },
  { names: ['backspace', 'ctrl-u'], label: 'backspace ctrl-u', meaning: 'erase the last character, or the whole line' },
  { names: ['?'], label: '?', meaning: 'show the keys' },
  { names: ['ctrl-c'], label: 'ctrl-c', meaning: 'stop the recovery cleanly, or else quit' },
  { names: ['ctrl-z'], label: 'ctrl-z', meaning: 'suspend the console, unless a recovery runs' },
  { names: ['q'], label: 'q', meaning: 'quit' },
] as const

export type KeyName = (typeof KEYS)[number]['names'][number]
