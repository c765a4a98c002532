import { Profiles } from '../../kafka/config/profiles.js'
import { stateFolders } from '../../kafka/config/state-folder.js'
import type { BuildProgram, CommandContext } from '../process/context.js'
import { clusterNames, partitionNames } from './cluster-names.js'
import { typedWords, type Wanted, wantedAt, wordsOf } from './wanted.js'

/**
 * Answers a shell's completion request. Prints one line for each matching word: the word, a space and its description.
 * The line `<file>` or `<dir>` asks the shell to complete a path itself. It never fails or prompts, so the worst that
 * Tab can do is to offer nothing.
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
    // The command itself will report an unknown profile, a damaged file or a missing home directory.
  }
}

async function valuesOf({ values, prefix, before, given }: Wanted): Promise<string[]> {
  const matching = (words: readonly string[]) =>
    words.filter((word) => word.startsWith(prefix)).map((word) => `${before}${word}`)
  switch (values.kind) {
    case 'none':
    case 'any':
      return []
    case 'file':
    case 'dir':
      return [`<${values.kind}>`]
    case 'words':
      return matching(values.words)
    case 'profile':
      return matching((await new Profiles(stateFolders().profiles).list()).map(({ name }) => name))
    default: {
      const names = await clusterNames(given)
      if (names === null) return []
      if (values.kind === 'broker') return matching(names.brokers.map(String))
      if (values.kind === 'topic') return matching(Object.keys(names.topics))
      return matching(partitionNames(names, prefix))
    }
  }
}
