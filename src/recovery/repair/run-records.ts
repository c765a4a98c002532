export type { RunRecords } from '../../incident/repair-runs.js'
