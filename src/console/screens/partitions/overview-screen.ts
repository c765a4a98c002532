export { PARTITIONS_SCREEN as GROUP_SCREEN } from '../listing/open-partitions.js'
