import type { StartCheck } from './checks/check.js'
import { DIRECTORY_CHECKS } from './checks/directory.js'
import { FOLDER_CHECKS } from './checks/folders.js'
import { IDENTITY_CHECKS } from './checks/identity.js'
import { METADATA_CHECKS } from './checks/metadata.js'
import { SEGMENT_CHECKS } from './checks/segments.js'

/** What Kafka meets at a start, by the code of each fault. No remedy deletes a file. */
export const START_CHECKS = {
  ...IDENTITY_CHECKS,
  ...DIRECTORY_CHECKS,
  ...FOLDER_CHECKS,
  ...SEGMENT_CHECKS,
  ...METADATA_CHECKS,
} as const satisfies Record<string, StartCheck>

export type CheckCode = keyof typeof START_CHECKS
