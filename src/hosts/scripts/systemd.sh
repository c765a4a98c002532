# shellcheck shell=dash
# Reads and changes one systemd unit, for supervisors/systemd/. A function that changes something prints its errors.

# Prints the given properties of a unit as KEY=VALUE lines, and four facts of its host in the same form. Then prints
# systemd's own last journal entries about the unit, as one line of JSON each.
show_unit_state() {
  local unit="$1" properties="$2" hold_file="$3" guard_file="$4" uptime
  TZ=UTC systemctl show -p "$properties" -- "$unit" || return
  read -r uptime _ </proc/uptime
  echo "HostUptime=$uptime"
  [ "$(id -u)" = 0 ] && [ -w /etc/systemd/system ] && echo MayManage=yes
  [ -e "$hold_file" ] && echo HasHold=yes
  [ -e "$guard_file" ] && echo HasGuard=yes
  timeout 15 journalctl --quiet --no-pager -o json -n 40 _PID=1 "UNIT=$unit" || :
}

# Writes a drop-in so that it survives a power loss, and makes systemd load it.
write_drop_in() {
  local file="$1" text="$2"
  (
    umask 022
    mkdir -p "${file%/*}" && printf '%s' "$text" >"$file.new" && sync "$file.new" && mv -f "$file.new" "$file" &&
      sync "${file%/*}" "${file%/*/*}" && systemctl daemon-reload
  ) 2>&1 && return
  rm -f "$file.new"
  return 1
}

# Removes drop-ins of one unit, and their folder if it is then empty. Makes systemd forget them.
remove_drop_ins() {
  local dir="${1%/*}"
  rm -f "$@" 2>&1 || return
  sync "$dir"
  rmdir "$dir"
  systemctl daemon-reload 2>&1
}
