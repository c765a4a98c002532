import { Profiles } from '../../kafka/config/profiles.js'
import { stateFolders } from '../../kafka/config/state-folder.js'
import type { BuildProgram, CommandContext } from '../process/context.js'
import { clusterNames, partitionNames } from './cluster-names.js'
import { typedWords, type Wanted, wantedAt, wordsOf } from './wanted.js'

/**
 * What the completions of a shell call: prints a line for each word that fits, then a space and its description. `<file>` or `<dir>` alone: the shell
 * offers its files or folders. Never fails and never asks: the worst that the tab key can do is to offer nothing.
 */
export async function offerWords(
  build: BuildProgram,
  context: CommandContext,
  words: readonly string[],
): Promise<void> {
  try {
    const wanted = wantedAt(wordsOf(build(context, () => {})), typedWords(words, process.env))
    const values = await valuesOf(wanted)
    context.output.text([...wanted.offers.map(({ word, description }) => `${word} ${description}`), ...values])
  } catch {
    // No such profile, a damaged file, no home directory: the command itself reports it.
  }
}

async function valuesOf({ values, begun, before, given }: Wanted): Promise<string[]> {
  const fitting = (words: readonly string[]) =>
    words.filter((word) => word.startsWith(begun)).map((word) => `${before}${word}`)
  switch (values.kind) {
    case 'none':
    case 'any':
      return []
    case 'file':
    case 'dir':
      return [`<${values.kind}>`]
    case 'words':
      return fitting(values.words)
    case 'profile':
      return fitting((await new Profiles(stateFolders().profiles).list()).map(({ name }) => name))
    default: {
      const names = await clusterNames(given)
      if (names === null) return []
      if (values.kind === 'broker') return fitting(names.brokers.map(String))
      if (values.kind === 'topic') return fitting(Object.keys(names.topics))
      return fitting(partitionNames(names, begun))
    }
  }
}
