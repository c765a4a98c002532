# shellcheck shell=dash
# Shows how a node runs, or last ran. Nothing here writes.

# Prints the open files, the threads' names and the listening sockets of each process that holds a given lock.
# If no holder is listed, as for a lock that a process has inherited, it searches all processes, which takes far longer.
show_lock_holders() {
  local process holders
  holders=$(list_lock_holders "$@")
  for process in ${holders:-$(list_openers "$@")}; do
    ls -l "$process/fd"
    cat "$process"/task/*/comm
    # 0A is the state LISTEN.
    grep -h ' 0A ' "$process/net/tcp" "$process/net/tcp6"
  done
}

# Succeeds if a process with this argument holds one of the locks that follow it.
has_holder_with_argument() {
  local argument="$1" process
  shift
  for process in $(list_lock_holders "$@"); do
    tr '\0' '\n' <"$process/cmdline" | grep -qxF "$argument" && return
  done
  return 1
}

# Prints the stat and io files of the first process that holds a given lock, and "segments: N" for its open segments.
show_activity() {
  local process
  for process in $(list_lock_holders "$@"); do
    cat "$process/stat" "$process/io"
    # shellcheck disable=SC2010 # A glob does not see the targets of links.
    echo "segments: $(ls -l "$process/fd" | grep -c '/[0-9]\{20\}\.log$')"
    return
  done
}

# Prints the TCP sockets in the network namespace of the first process that holds a given lock.
show_sockets() {
  local process
  for process in $(list_lock_holders "$@"); do
    cat "$process/net/tcp" "$process/net/tcp6"
    return
  done
}

# Prints /proc/PID for the holder of each given lock.
list_lock_holders() {
  local lock pid descriptor
  for lock; do
    for pid in $(list_locking_pids "$lock"); do
      # Files on two devices can have the same inode number, so the process must have this very file open.
      for descriptor in "/proc/$pid"/fd/*; do
        [ "$descriptor" -ef "$lock" ] && echo "/proc/$pid" && break
      done
    done
  done
}

# Prints /proc/PID for each process that has a given file open.
list_openers() {
  local descriptor file
  for descriptor in /proc/[0-9]*/fd/*; do
    for file; do
      [ "$descriptor" -ef "$file" ] && echo "${descriptor%/fd/*}" && break
    done
  done
}

# Prints a line with the id of each process that has a lock on a file with this one's inode number.
list_locking_pids() {
  local file="$1" pid
  grep ":$(stat -L -c %i "$file") " /proc/locks | while read -r _ _ _ _ pid _; do echo "$pid"; done
}

# Prints the last lines of a server log that give log.dirs or process.roles, or report a successful start.
show_logged_starts() {
  local server_log="$1"
  grep -a -E '^[[:space:]]+(log[.]dirs|process[.]roles) = |Kafka Server started' "$server_log" | tail -n 1000
}

# Succeeds if this user may read and write a directory.
is_usable_dir() {
  local dir="$1"
  [ -r "$dir/." ] && [ -w "$dir" ]
}
