/** An object as it is sent to the API server. */
export interface Manifest<Spec = unknown> {
  apiVersion: string
  kind: string
  metadata: {
    name: string
    labels?: Record<string, string>
    annotations?: Record<string, string>
    ownerReferences?: { kind: string; name: string; uid: string; [field: string]: unknown }[]
  }
  spec?: Spec
  [field: string]: unknown
}

/** An object as the API server returns it. */
export type Stored<Spec = unknown> = Manifest<Spec> & {
  metadata: { uid: string; resourceVersion: string; deletionTimestamp?: string }
  spec: Spec
}

export interface Container {
  name: string
  image: string
  env?: object[]
  volumeMounts?: object[]
  [field: string]: unknown
}

export interface PodSpec {
  containers: Container[]
  volumes?: object[]
  [field: string]: unknown
}

/** What the Pod Security level `restricted` asks of a container. */
export const RESTRICTED = {
  runAsNonRoot: true,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
}

export const CLAIM_SPEC = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }

export function ownedBy({ apiVersion, kind, metadata: { name, uid } }: Stored, controller = true) {
  return [{ apiVersion, kind, name, uid, controller, blockOwnerDeletion: false }]
}

export function configMap(name: string, data: Record<string, string>): Manifest {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data }
}

export function headlessService(name: string, selector: Record<string, string>): Manifest {
  const spec = { clusterIP: 'None', publishNotReadyAddresses: true, selector, ports: [{ port: 9092 }] }
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec }
}

export function fieldVariable(name: string, fieldPath: string): object {
  return { name, valueFrom: { fieldRef: { fieldPath } } }
}
