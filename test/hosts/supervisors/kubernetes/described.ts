import { declaredSettings } from '../../../../src/hosts/supervisors/kubernetes/declared-settings.js'
import { membersIn } from '../../../../src/hosts/supervisors/kubernetes/members.js'
import { ownerSchema } from '../../../../src/hosts/supervisors/kubernetes/objects.js'
import type { Manifest } from '../../../guest/kubernetes/objects.js'

/** The pods that these manifests of the namespace `shop` define, with their declared settings. */
export function described(manifests: readonly Manifest[]) {
  const owners = manifests
    .filter(({ kind }) => kind === 'StatefulSet')
    .map((set) => ownerSchema.parse({ ...set, metadata: { ...set.metadata, uid: 'set', resourceVersion: '1' } }))
  const maps = new Map(manifests.map(({ metadata, data }) => [metadata.name, { ...(data as Record<string, string>) }]))
  return membersIn({ pods: [], owners, claims: [] }).map((member) => ({
    ...member,
    ...declaredSettings(member, 'shop', maps),
  }))
}
