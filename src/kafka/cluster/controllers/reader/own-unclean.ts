import { answeredWithin } from '../../../../lib/deadline.js'
import { isNotAllowed } from '../../../protocol/error-codes.js'
import { BROKER_RESOURCE, DescribeConfigs } from '../../../protocol/rpc/describe-configs.js'
import { booleanSetting, UNCLEAN_SETTING } from '../../override-requests.js'
import type { ControllerLink } from './controller-links.js'

/** A standby controller that is silent must not hold up every read. ms */
const ANSWER_WITHIN_MS = 1_000

export interface OwnUncleanRead {
  /** By controller id; one that did not report it is missing. */
  readonly values: ReadonlyMap<number, boolean>
  readonly isRefused: boolean
}

/**
 * Each controller's unclean.leader.election.enable, from its file or set dynamically. A controller answers for its own
 * id alone, which also shows who is at an address. Never fails.
 */
export async function readOwnUnclean(
  controllers: readonly ControllerLink[],
  ids: readonly number[],
  timeoutMs: number,
): Promise<OwnUncleanRead> {
  const values = new Map<number, boolean>()
  const startedAt = performance.now()
  const waitMs = Math.min(timeoutMs, ANSWER_WITHIN_MS)
  let isRefused = false
  let allReported = (): void => undefined
  const complete = new Promise<void>((resolve) => {
    allReported = resolve
  })
  const ask = async (controller: ControllerLink): Promise<void> => {
    const resources = ids
      .filter((id) => controller.id === null || controller.id === id)
      .map((id) => ({ resourceType: BROKER_RESOURCE, resourceName: String(id), configurationKeys: [UNCLEAN_SETTING] }))
    if (resources.length === 0) return
    controller.isSilent = true
    const { body } = await controller.link
      .request(DescribeConfigs, { resources }, { timeoutMs })
      .catch((error: unknown) => {
        controller.isSilent = performance.now() - startedAt >= waitMs
        throw error
      })
    controller.isSilent = false
    for (const { errorCode, resourceName, configs } of body.results) {
      isRefused ||= isNotAllowed(errorCode)
      const value = booleanSetting(configs.find(({ name }) => name === UNCLEAN_SETTING)?.value)
      if (errorCode !== 0 || value === null) continue
      controller.id = Number(resourceName)
      values.set(controller.id, value)
    }
    if (ids.every((id) => values.has(id))) allReported()
  }
  // One that was silent is asked too, and waited for only once it has answered again.
  const [silent, others] = [
    controllers.filter(({ isSilent }) => isSilent),
    controllers.filter(({ isSilent }) => !isSilent),
  ]
  void Promise.allSettled(silent.map(ask))
  await answeredWithin(waitMs, Promise.race([complete, Promise.allSettled(others.map(ask))]))
  return { values: new Map(values), isRefused }
}
