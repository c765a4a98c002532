/**
 * The Node.js inside the standalone executable. That file is copied to a host during an incident, and has to start
 * there as it is. Node.js 25 and later need libatomic, which minimal hosts lack, so this is the newest release before them.
 */
export const EMBEDDED_NODE = '24.24.0'
