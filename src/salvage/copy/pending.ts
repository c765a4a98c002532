import { readFile, realpath } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'

export async function realPathOf(path: string): Promise<string> {
  const found = await realpath(path).catch(() => null)
  if (found !== null || dirname(path) === path) return found ?? path
  return join(await realPathOf(dirname(path)), basename(path))
}

export async function topicIdIn(folder: string): Promise<string | null> {
  const text = await readFile(join(folder, 'partition.metadata'), 'utf8').catch(() => '')
  return /^topic_id: *([\w-]+)\s*$/m.exec(text)?.[1] ?? null
}
