import { OTHER_CLUSTER_ADVICE } from './identity-checks.js'
import { SETTINGS_CHECKS } from './settings-checks.js'

/** Matches login errors. They are never quoted, since they can contain a part of a password. */
export const LOGIN_ERROR_PATTERN = /jaas|LoginModule|LoginException/i

/** The advice for errors about files. Such an error does not show which file is at fault, or if it was fixed since. */
const FILE_FAULT = 'That points to a fault in its log directories.'

/**
 * Where the cause of a failed start lies.
 * - deployment: outside the log directories, so healthy files do not show that it is fixed.
 * - quorum: outside them too. The broker has reached no active controller.
 * - files: perhaps in the log directories. The start checks show whether the fault is still there.
 * - permission: as for `files`, and the broker's user was denied access to a file.
 */
export type StartFailureScope = 'deployment' | 'quorum' | 'files' | 'permission'

/**
 * The known causes of a failed start, each with its phrase in server.log and the advice. The first match counts. The
 * host's limits come first, because Kafka reports them as an error of whichever healthy file it was opening. The
 * default scope is `deployment`.
 */
export const START_FAILURE_CAUSES: readonly (readonly [phrase: RegExp, advice: string, scope?: StartFailureScope])[] = [
  [/Too many open files/, 'Raise its limit of open files (LimitNOFILE or ulimit -n). The file is not at fault.'],
  [/Map failed/, 'Raise vm.max_map_count, or its limit of address space (ulimit -v). The file is not at fault.'],
  [/OutOfMemoryError: (Java heap|GC overhead)/, 'Give it a larger heap, with -Xmx in KAFKA_HEAP_OPTS.'],
  [/OutOfMemoryError|OOM killer|insufficient memory|not reserve enough/, 'Free memory, or raise its limits.'],
  [
    /No space left|quota exceeded|InternalError: a fault/,
    'Make room: see df and df -i (inodes). Delete no segment.',
    'files',
  ],
  [
    /(?<!meta)\.properties\b.{0,4}(Read-only file system|Device or resource busy)/,
    'Its start script cannot write its settings.',
  ],
  [
    /Input\/output error|Structure needs cleaning|Stale file handle|Read-only file system/,
    'Check the mount, and the kernel log for errors of the disk. If the disk is failing, save its records first.',
  ],
  [
    /Failed to acquire lock on file/,
    'Stop the process that holds the lock; inspect names it. Do not delete .lock.',
    'files',
  ],
  [/failed to bind to|BindException/, 'Stop the process that has the port (ss -ltnp), or correct listeners.'],
  [/load (PEM )?SSL keystore|NoSuchFile.*\.(p12|jks|pem)\b/, "Check that store's path, owner, type and password."],
  [LOGIN_ERROR_PATTERN, 'Correct its JAAS settings.'],
  [
    /held-by-kafka-recovery|[Ss]tored (node[ .]id|broker\.id) \D*-2\b/,
    'It was started while a copy or a remedy held it down, which does no harm. Leave meta.properties as it is: a step of the recovery releases it.',
    'files',
  ],
  [
    /^Exception in thread "main" .*Invalid cluster\.id/,
    "Its start script formats with another cluster id than the disk has. If this is the right disk, give the deployment the id that was read (CLUSTER_ID, or the chart's secret). Do not edit or delete meta.properties.",
  ],
  [
    /Invalid cluster\.id|INCONSISTENT_CLUSTER_ID|InconsistentClusterId/,
    `${OTHER_CLUSTER_ADVICE}. Empty or format its disks only if inspect finds no log and no topic on them.`,
  ],
  // Kafka 4 reports a level below 7, which is 3.3-IV3, in the same words as one that is too new.
  [
    /No MetadataVersion with feature level [1-6]\b/,
    'The metadata is too old for this Kafka. Start the previous version, and raise metadata.version before the upgrade.',
  ],
  [
    /No MetadataVersion with|this controller only supports versions|Unknown metadata id|Can't read version \d+ of/,
    'A newer Kafka wrote the metadata. Start that version again. Do not format the disk or delete the metadata log.',
  ],
  [/returned error UNSUPPORTED_VERSION/, "Start a version of Kafka that supports the cluster's metadata.version."],
  [/Found unexpected version in/, SETTINGS_CHECKS.kraftDisk.byHand],
  [
    /Missing required configuration "process\.roles"/,
    'Kafka 4 has no ZooKeeper mode. If the cluster was not migrated, start the previous version. Otherwise restore that setting.',
  ],
  [/Configured voter set.* is different/, 'Restore controller.quorum.voters to the voters of the state file.'],
  [
    /Invalid -Xlog option/,
    "Check that the folder of the JVM's log exists and that the broker's user may write it (LOG_DIR), or correct KAFKA_GC_LOG_OPTS.",
  ],
  [
    /UnsupportedClassVersionError|\bjava: (not found|No such file)/,
    'Set JAVA_HOME to a Java that this Kafka supports.',
  ],
  [
    /DUPLICATE_BROKER_REG|NodeExists/,
    'Another process has its id. Stop that process, or wait until its session expires.',
  ],
  [/controller returned error/, "The controllers refuse it; the active controller's log says why."],
  [
    /nable to register (with|the broker)/,
    'Start a majority of the controllers, or let the broker reach them.',
    'quorum',
  ],
  [/ZooKeeperClientTimeoutException/, 'Start ZooKeeper, or correct zookeeper.connect.'],
  [/ConfigException/, 'Correct that setting.'],
  [
    /AccessDeniedException|Permission denied|writable\] FAILED/,
    "Check that the broker's user may read and write it.",
    'permission',
  ],
  [
    /Error while reading (checkpoint|partition metadata|the Quorum)|base64-encoded UUID|MetadataReadBuff/,
    FILE_FAULT,
    'files',
  ],
  [
    /meta\.properties|Stored (node id|broker\.id)|Duplicate (directory ID|log directories)|Could not read/,
    FILE_FAULT,
    'files',
  ],
  [
    /form of topic-partition|unexpected metadata location|CorruptRecordException|NumberFormatException/,
    FILE_FAULT,
    'files',
  ],
]
