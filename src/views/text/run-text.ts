import type { RunPart } from '../run-parts.js'
import { columns } from './columns.js'

/** The parts of an earlier election as aligned columns, each below its title. */
export function runText(parts: readonly RunPart[], width: number | null): string[] {
  return parts.flatMap(({ title, heads, rows }, index) => {
    const [titles, ...lines] = columns(
      heads.map((head) => ({ title: head.toUpperCase() })),
      rows,
      width,
    )
    const isFacts = heads.every((head) => head === '')
    return [...(index === 0 ? [] : ['']), title, ...(isFacts || titles === undefined ? [] : [titles]), ...lines]
  })
}
