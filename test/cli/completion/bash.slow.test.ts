import { execa } from 'execa'
import { describe, expect, test } from 'vitest'
import { bin, ownFolder } from '../harness.js'

const folder = ownFolder()

/** What bash offers for command lines whose last word is being typed; each is broken as readline does it, at : and =. */
async function offered(...lines: readonly string[]): Promise<string[][]> {
  const script = `source <("$PROGRAM" completion bash)
for COMP_LINE in "$@"; do
  COMP_POINT=\${#COMP_LINE}; COMP_WORDS=(); current="\${COMP_LINE##*[ =:]}"
  for word in \${COMP_LINE//=/ = }; do COMP_WORDS+=("$word"); done
  if [ -z "$current" ]; then COMP_WORDS+=(''); fi
  COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _kafka_recovery "$PROGRAM" "$current"
  (IFS=,; echo "\${COMPREPLY[*]}")
done`
  await execa('touch', [folder.path('plan.json')])
  const ran = await execa('bash', ['--norc', '-uc', script, 'bash', ...lines], {
    cwd: folder.path(''),
    env: { PROGRAM: bin('kafka-recovery') },
  })
  expect(ran.stderr).toBe('')
  return ran.stdout.split('\n').map((line) => line.split(','))
}

describe('bash completion, sourced', () => {
  test('offers commands, options, values and files', async () => {
    expect(
      await offered('kafka-recovery st', 'kafka-recovery plan --strategy=r', 'kafka-recovery elect --plan p'),
    ).toEqual([['status'], ['rank'], ['plan.json']])
  })
})
