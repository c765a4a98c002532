/** One picture of svg.ts, and how long it stays. */
export interface Frame {
  readonly svg: string
  readonly seconds: number
}

/**
 * The frames as one SVG that loops. svg.ts writes one element a line, so an element that several frames share is stored
 * once. A viewer without animation shows the first frame.
 */
export function animationOf(frames: readonly Frame[]): string {
  const pictures = frames.map(({ svg }) => svg.trimEnd().split('\n').slice(0, -1))
  const head = pictures[0]?.slice(0, HEAD_LINES) ?? []
  const shown = pictures.map((lines) => new Set(lines.slice(HEAD_LINES)))
  const elements = [...new Set(shown.flatMap((lines) => [...lines]))]
  const total = frames.reduce((sum, { seconds }) => sum + seconds, 0)
  const startOf = (index: number): number =>
    frames.slice(0, index).reduce((sum, { seconds }) => sum + seconds, 0) / total

  const groupsOf = (layer: readonly string[]): string[] => {
    const byFrames = new Map<string, string[]>()
    for (const element of layer) {
      const pattern = shown.map((lines) => Number(lines.has(element))).join('')
      byFrames.set(pattern, [...(byFrames.get(pattern) ?? []), element])
    }
    return [...byFrames].flatMap(([pattern, members]) => {
      const spans = [...pattern.matchAll(/0+|1+/g)]
      const values = spans.map(([span]) => (span.startsWith('1') ? 'inline' : 'none'))
      const times = spans.map(({ index }) => Number(startOf(index).toFixed(4)))
      const animate = `<animate attributeName="display" calcMode="discrete" dur="${total.toFixed(1)}s" repeatCount="indefinite" values="${values.join(';')}" keyTimes="${times.join(';')}"/>`
      return [`<g display="${values[0]}">${spans.length > 1 ? animate : ''}`, ...members, '</g>']
    })
  }
  // The backgrounds of cells lie below everything else, in whichever frame they first appear.
  const isInk = (element: string): boolean => !element.includes('crispEdges')
  return [
    ...head,
    ...groupsOf(elements.filter((element) => !isInk(element))),
    ...groupsOf(elements.filter(isInk)),
    '</svg>\n',
  ].join('\n')
}

/** The root element, the title and the background. */
const HEAD_LINES = 3
