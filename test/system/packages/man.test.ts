import { execFileSync } from 'node:child_process'
import { execa } from 'execa'
import { describe, expect, inject, test } from 'vitest'
import { wordsOf } from '../../../src/cli/completion/wanted.js'
import type { CommandContext } from '../../../src/cli/process/context.js'
import { kafkaRecovery } from '../../../src/cli/programs/kafka-recovery.js'
import { kafkaUncleanRecovery } from '../../../src/cli/programs/kafka-unclean-recovery.js'

// .ci/run installs it; a machine without it has nothing to read the pages with.
const hasMan = execFileSync('sh', ['-c', 'command -v man || true']).length > 0

type Words = ReturnType<typeof wordsOf>
const namesBelow = ({ name, options, commands }: Words): string[] => [
  name,
  ...options.map((option) => option.name),
  ...commands.flatMap(namesBelow),
]

describe.runIf(hasMan)('the man page', () => {
  test.each([
    ['kafka-recovery', kafkaRecovery],
    ['kafka-unclean-recovery', kafkaUncleanRecovery],
  ])('%s names every command and option, and is without a warning', async (_name, build) => {
    const words = wordsOf(build({} as CommandContext, () => {}))
    const { stdout: page } = await execa('tar', ['-xOzf', inject('packages').npm, `package/dist/man/${words.name}.1`])
    const { stdout, stderr } = await execa('man', ['--warnings', '--local-file', '-'], {
      input: page,
      env: { MANWIDTH: '200', LC_ALL: 'C.UTF-8' },
    })
    expect(stderr).toBe('')
    for (const name of namesBelow(words)) expect(stdout).toContain(name)
    expect(stdout).toMatch(/EXIT STATUS\n.*\n(.*\n)*.*malformed input/)
  })
})
