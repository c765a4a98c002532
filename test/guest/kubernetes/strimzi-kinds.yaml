# These definitions have the names of Strimzi's kinds, and accept any fields.
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: kafkas.kafka.strimzi.io }
spec:
  group: kafka.strimzi.io
  scope: Namespaced
  names: { kind: Kafka, plural: kafkas }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: kafkanodepools.kafka.strimzi.io }
spec:
  group: kafka.strimzi.io
  scope: Namespaced
  names: { kind: KafkaNodePool, plural: kafkanodepools }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: strimzipodsets.core.strimzi.io }
spec:
  group: core.strimzi.io
  scope: Namespaced
  names: { kind: StrimziPodSet, plural: strimzipodsets }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
