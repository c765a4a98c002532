import { broker, healthy, type NamedScenario } from './parts.js'

const CONTROLLERS = [101, 102, 103]

/** The volumes of all three controllers were deleted. The brokers still serve, and have the only copies of the metadata. */
export const lostQuorum: NamedScenario = {
  clusterId: 'SIMULATED-lost-quorum',
  teaches: "keep the brokers running when the controllers are lost, and rebuild the quorum from a broker's metadata",
  quorum: { voters: CONTROLLERS, emptied: CONTROLLERS, requestTimeoutMs: 200 },
  brokers: [1, 2, 3].map((id) => broker(id, { logDirs: ['/data/a'] })),
  topics: [{ name: 'orders', partitions: [healthy(0, [1, 2, 3], 5000), healthy(1, [2, 3, 1], 3900)] }],
}
