import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Pod } from '../../../src/hosts/supervisors/kubernetes/objects.js'
import type { Namespace } from '../../guest/kubernetes/namespace.js'

/**
 * Reports what a kubelet makes of a pod's spec, and of the requests in `folder`. test/guest/kubernetes-changes.test.ts
 * makes the same changes under a real one.
 */
export async function syncPod(namespace: Namespace, podName: string, folder: string): Promise<void> {
  const pod = await namespace.get<Pod>(`pod/${podName}`).catch(() => null)
  if (pod === null) return
  const now = new Date().toISOString()
  const statusOf = (name: string, state: object) => ({
    name,
    image: '',
    imageID: '',
    ready: false,
    restartCount: 0,
    state,
  })
  const running = { running: { startedAt: now } }
  const isValid = !pod.spec.containers[0]?.image?.includes('@held')
  await namespace.setStatus(`pod/${podName}`, {
    podIP: '10.0.0.1',
    containerStatuses: [statusOf('kafka', isValid ? running : { waiting: { reason: 'InvalidImageName' } })],
    ephemeralContainerStatuses: pod.spec.ephemeralContainers?.map(({ name }) => {
      const has = (request: string) => existsSync(join(folder, `${podName}.${name}.request_${request}`))
      const hasExited = has('stop') || (name.includes('loader') && has('start'))
      return statusOf(name, hasExited ? { terminated: { exitCode: 0, finishedAt: now } } : running)
    }),
  })
}
