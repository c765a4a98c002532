import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readMetadataLog } from '../../src/disks/inspection/metadata-log.js'
import { EPOCH_JUMP } from '../../src/disks/rebuild/metadata-folder.js'
import { localDisks } from '../../src/hosts/hosts.js'
import type { ConfirmationRequest } from '../../src/recovery/drive/ports/operator.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { played, unwrapped } from '../cli/played.js'
import { contentsOf } from './on-hosts.js'

test("the demo rebuilds the quorum from a broker's copy with one approval, and leaves the brokers alone", async () => {
  const { simulator, folder, auto, run } = await played(loadNamedScenario('lost-quorum'))
  const logOf = (dir: string) => readMetadataLog(localDisks, join(folder, dir), 'whole')
  const brokers = () => ['1', '2', '3'].map((id) => contentsOf(join(folder, id)))
  const [before, { end }] = [brokers(), await logOf('1/data/a')]
  expect((await run('status')).stdout).toContain('NO CONTROLLER')

  const asked: ConfirmationRequest['kind'][] = []
  const confirm = async ({ kind, phrase }: ConfirmationRequest & { phrase?: string | null }) => {
    if (phrase != null) asked.push(kind)
    return 'yes' as const
  }
  const { turn, said } = await auto({ takesTimeToAnswer: true, confirm })
  expect(said.match(/(?<=Done: The disks of controller )\d+/g), said).toEqual(['101', '102', '103'])
  expect([turn, asked]).toEqual(['next', ['dryRun']])
  const rebuilt = await logOf('101/metadata')
  expect(rebuilt.end).toEqual({ epoch: end!.epoch + EPOCH_JUMP, offset: end!.offset + 1 })
  expect(rebuilt.image?.partitions).toHaveLength(2)
  expect(simulator.inspect().runningVoters).toEqual(new Set([101, 102, 103]))
  expect(brokers()).toEqual(before)
  expect((await run('status', '--exit-code')).exit).toBe(0)
  const kept = readdirSync(join(folder, 'saved'), { recursive: true, encoding: 'utf8' })
  expect(kept.filter((path) => path.includes('__cluster_metadata'))).toEqual([])
  expect(unwrapped((await run('incident', 'show')).stdout)).toContain(join(folder, 'saved', 'remedy-'))
})
