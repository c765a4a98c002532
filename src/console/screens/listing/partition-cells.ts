export { notReadWords as replicaWords } from '../../../views/log-bars.js'
