/** What can be asked of a running simulator, as words; each but mount-dir is an event of a scenario file. Data alone: the help is made from it at every start. */
export const CONTROL_ACTIONS = [
  { name: 'fail-dir', takes: ['BROKER', 'PATH'], does: 'fail the log directory while its broker runs' },
  { name: 'repair-dir', takes: ['BROKER', 'PATH'], does: 'fix it and keep its data; the broker restarts if it is up' },
  {
    name: 'replace-dir',
    takes: ['BROKER', 'PATH'],
    does: 'replace its disk by an empty one; the broker restarts if it is up',
  },
  {
    name: 'remove-dir',
    takes: ['BROKER', 'PATH'],
    does: 'take it out of log.dirs; the broker restarts if it is up',
  },
  {
    name: 'mount-dir',
    takes: ['BROKER', 'PATH', 'INTO'],
    does: 'write its files into a new folder (an absolute path)',
  },
  { name: 'stop-broker', takes: ['BROKER'], does: 'stop it by a controlled shutdown (SIGTERM)' },
  { name: 'kill-broker', takes: ['BROKER'], does: 'kill it (SIGKILL); the controller notices at once' },
  { name: 'start-broker', takes: ['BROKER'], does: 'start it, and unfence it' },
  { name: 'fence-broker', takes: ['BROKER'], does: 'let it run without heartbeats to the controller' },
  { name: 'append', takes: ['TOPIC', 'PARTITION', 'RECORDS'], does: "append this many records to the leader's log" },
  { name: 'event', takes: ['JSON'], does: 'apply any event of a scenario file, without its afterMs' },
] as const

export type ControlActionName = (typeof CONTROL_ACTIONS)[number]['name']
