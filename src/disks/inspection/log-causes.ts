import { IDENTITY_CHECKS } from './identity-checks.js'

/** Matches login errors. They are never quoted, since they can contain a part of a password. */
export const LOGIN_ERROR_PATTERN = /jaas|LoginModule|LoginException/i

/** The advice for errors about files. Such an error does not show which file is at fault, or if it was fixed since. */
const CHECK_DISKS = 'Run inspect or recover to check its disks and find the remedy.'

/**
 * The known causes of a failed start, each with its phrase in server.log and the advice. The first match counts. The
 * host's limits come first, because Kafka reports them as an error of whichever healthy file it was opening.
 */
export const START_FAILURE_CAUSES: readonly (readonly [phrase: RegExp, advice: string])[] = [
  [/Too many open files/, 'Raise its limit of open files (LimitNOFILE or ulimit -n). The file is not at fault.'],
  [/Map failed/, 'Raise vm.max_map_count, or its limit of address space (ulimit -v). The file is not at fault.'],
  [/OutOfMemoryError: (Java heap|GC overhead)/, 'Give it a larger heap, with -Xmx in KAFKA_HEAP_OPTS.'],
  [/OutOfMemoryError|OOM killer|insufficient memory|not reserve enough/, 'Free memory, or raise its limits.'],
  [/No space left|quota exceeded|InternalError: a fault/, 'Make room: see df and df -i (inodes). Delete no segment.'],
  [
    /Input\/output error|Structure needs cleaning|Stale file handle|Read-only file system/,
    'Check the mount, and the kernel log for errors of the disk. If the disk is failing, save its records first.',
  ],
  [/Failed to acquire lock on file/, 'Stop the process that holds the lock; inspect names it. Do not delete .lock.'],
  [/failed to bind to|BindException/, 'Stop the process that has the port (ss -ltnp), or correct listeners.'],
  [/load (PEM )?SSL keystore|NoSuchFile.*\.(p12|jks|pem)\b/, "Check that store's path, owner, type and password."],
  [LOGIN_ERROR_PATTERN, 'Correct its JAAS settings.'],
  [/Invalid cluster\.id|INCONSISTENT_CLUSTER_ID|InconsistentClusterId/, IDENTITY_CHECKS.otherCluster.byHand],
  [
    /DUPLICATE_BROKER_REG|NodeExists/,
    'Another process has its id. Stop that process, or wait until its session expires.',
  ],
  [/controller returned error/, "The controllers refuse it; the active controller's log says why."],
  [/nable to register (with|the broker)/, 'Start a majority of the controllers, or let the broker reach them.'],
  [/ZooKeeperClientTimeoutException/, 'Start ZooKeeper, or correct zookeeper.connect.'],
  [/ConfigException/, 'Correct that setting.'],
  [/AccessDeniedException|Permission denied/, "Check that the broker's user may read and write it."],
  [/Error while reading (checkpoint|partition metadata|the Quorum)|base64-encoded UUID|MetadataReadBuff/, CHECK_DISKS],
  [/meta\.properties|Stored (node id|broker\.id)|Duplicate (directory ID|log directories)|Could not read/, CHECK_DISKS],
  [/form of topic-partition|unexpected metadata location|CorruptRecordException|NumberFormatException/, CHECK_DISKS],
]
