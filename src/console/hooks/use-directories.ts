import { useMemo } from 'react'
import { NOTHING_SEEN } from '../../incident/state/seen-placements.js'
import { type DirectoryRow, directoryRows } from '../../views/log-dirs.js'
import { useConsole } from './use-console.js'

/** The rows of all log directories, those in the worst state first. */
export function useDirectories(): readonly DirectoryRow[] {
  const { watched, directories } = useConsole().data
  const { snapshot } = watched
  return useMemo(() => (snapshot ? directoryRows(snapshot, directories ?? NOTHING_SEEN) : []), [snapshot, directories])
}
