import { HELD_LAUNCH_KEY } from '../../launches.js'
import { ROLES_MARK } from '../../layout.js'
import type { OwnUnit } from '../../own-unit.js'

/** systemd applies drop-ins in the order of their names, so these come after the operator's override.conf. */
export function dropInsOf(unit: string): { readonly hold: string; readonly guard: string } {
  const stem = `/etc/systemd/system/${unit}.d/zz-kafka-recovery`
  return { hold: `${stem}-hold.conf`, guard: `${stem}-controller.conf` }
}

export function removalText(dropIn: string): string {
  return `Remove ${dropIn}, and run systemctl daemon-reload.`
}

/**
 * The drop-in that holds a unit down. A mask would not do: it unloads the unit's ExecStop, fails for a unit file in
 * /etc, and looks like the operator's own mask.
 *
 * KillMode=control-group sends SIGTERM to the JVM itself. With another mode, systemd signals only a wrapper script, and
 * then kills the JVM or leaves it running. `HELD_LAUNCH_KEY` records how the node was started, so that another machine
 * can find the stopped node.
 */
export function holdDropIn({ name, launch }: OwnUnit): string {
  const { hold } = dropInsOf(name)
  return `# kafka-recovery holds this unit down during a recovery. A start can truncate records that are not saved yet.
# To continue, run kafka-recovery recover. To undo the hold by hand:
# ${removalText(hold)}
[Unit]
AssertPathExists=!${hold}
${HELD_LAUNCH_KEY}=${JSON.stringify(launch)}
[Service]
TimeoutStopSec=infinity
KillMode=control-group
KillSignal=SIGTERM
`
}

/**
 * The drop-in that lets a unit start only with the controller-only settings. If the file were generated again, the node
 * would start as a broker too, and could truncate records. ReadOnlyPaths stops neither a script with full privileges
 * nor configuration management, so the file is also checked after the unit's own ExecStartPre. The start has no time
 * limit, because an ExecStartPost may wait for the broker's port.
 */
export function guardDropIn({ name, launch }: OwnUnit): string {
  const file = JSON.stringify(launch.file).replaceAll('%', '%%')
  return `# kafka-recovery runs this node as a controller only, and keeps the unit from generating its settings again.
# To continue, run kafka-recovery recover. To undo this by hand, follow the comment at the end of the settings. Then:
# ${removalText(dropInsOf(name).guard)}
[Unit]
${HELD_LAUNCH_KEY}=${JSON.stringify(launch)}
[Service]
ReadOnlyPaths=${file}
ExecStartPre=/bin/grep -qF "${ROLES_MARK}" ${file}
TimeoutStartSec=infinity
`
}
