# shellcheck shell=dash
# Finds the processes and systemd units that may be Kafka, for launches.ts. Nothing here writes.

# Prints these fields of each Java process, each ended by a zero byte: its working directory; its stdout; the lines of
# its status, cgroup and LOG_DIR; each of its arguments. The bytes 0, 1, 0 end a process.
show_java_processes() {
  local process program link
  for process in /proc/[0-9]*; do
    read -r program <"$process/comm" || continue
    [ "$program" = java ] || continue
    # A process with another root is in a container, where the same path names another file.
    [ "$process/root/." -ef / ] || [ ! -e "$process/root/." ] || continue
    for link in cwd fd/1; do printf '%s\0' "$(readlink "$process/$link")"; done
    printf '%s\0' "$(show_process_facts "$process")"
    cat "$process/cmdline"
    printf '\0\1\0'
  done
}

# Prints the status, cgroup and LOG_DIR of a process. Its other variables can hold passwords, and stay on the host.
# Adds the line "MainOfUnit" if systemd runs the process for its own sake.
show_process_facts() {
  local process="$1" variable
  cat "$process/status" "$process/cgroup"
  tr '\0' '\n' <"$process/environ" | while read -r variable; do
    case $variable in LOG_DIR=*) echo "$variable" ;; esac
  done
  if is_main_of_unit "${process#/proc/}"; then echo MainOfUnit; fi
}

# Succeeds if a process is the main one of its unit, or descends from that through nothing but shells and changes of
# the user. A process that cron, sshd or supervisord has started is in their unit too, and fails this test.
is_main_of_unit() {
  local pid="$1" unit main program
  [ -d /run/systemd/system ] || return
  # From version 248 on, systemd marks the process that it has started, which saves asking it.
  grep -qzx "SYSTEMD_EXEC_PID=$pid" "/proc/$pid/environ" && return
  unit=$(grep -m 1 ':/system[.]slice/.*[.]service$' "/proc/$pid/cgroup") || return
  main=$(systemctl show -p MainPID -- "${unit##*/}")
  until [ "$main" = "MainPID=$pid" ]; do
    pid=$(grep '^PPid:' "/proc/$pid/status") || return
    pid=${pid##*[!0-9]}
    program=$(readlink "/proc/$pid/exe")
    program=${program% (deleted)}
    case ${program##*/} in sh | bash | dash | su | sudo | runuser) ;; *) return 1 ;; esac
  done
}

# Prints each unit that may be Kafka: its name in one line, its file, its drop-ins and a zero byte. It reads the files,
# since systemctl shows nothing of a masked unit.
show_units() {
  local unit_dirs unit template drop_in
  unit_dirs=$(list_unit_dirs)
  for unit in $(list_kafka_units "$unit_dirs"); do
    case $unit in
    *@.service) continue ;;
    *@*) template=${unit%%@*}@.service ;;
    *) template=$unit ;;
    esac
    echo "$unit"
    # A mask is empty, so the unit behind it is taken.
    show_first_unit_file "$unit_dirs" -s "$unit" "$template"
    for drop_in in $(list_drop_ins "$unit_dirs" "$unit" "$template"); do
      show_first_unit_file "$unit_dirs" -e "$unit.d/$drop_in" "$template.d/$drop_in"
    done
    printf '\0'
  done
}

# Prints the directories of units in the order of their precedence, separated by spaces.
list_unit_dirs() {
  local configured=/etc/systemd/system:/run/systemd/system
  local installed=/usr/local/lib/systemd/system:/usr/lib/systemd/system:/lib/systemd/system
  local search_path="${SYSTEMD_UNIT_PATH:-$configured:$installed}" IFS=:
  # shellcheck disable=SC2086 # The path is split at its colons.
  echo $search_path
}

# Prints a line with the name of each unit whose file or drop-in mentions Kafka or a properties file.
list_kafka_units() {
  local unit_dirs="$1" dir file
  set --
  for dir in $unit_dirs; do
    # Where /lib is a link to /usr/lib, its units need no second search.
    [ "$dir" -ef "/usr$dir" ] && [ "${unit_dirs#*"/usr$dir"}" != "$unit_dirs" ] && continue
    set -- "$@" "$dir"/*.service "$dir"/*.service.d/*.conf "$dir"/*.wants/*@*.service
  done
  grep -ilE 'kafka|[.]properties' "$@" | while read -r file; do
    file=${file%.d/*}
    echo "${file##*/}"
  done | sort -u
}

# Prints the names of a unit's drop-ins, in the order in which systemd applies them.
list_drop_ins() {
  local unit_dirs="$1" unit="$2" template="$3" dir file
  set --
  for dir in $unit_dirs; do
    for file in "$dir/$unit.d"/*.conf "$dir/$template.d"/*.conf; do
      [ ! -e "$file" ] || set -- "$@" "${file##*/}"
    done
  done
  [ $# = 0 ] || printf '%s\n' "$@" | sort -u
}

# Prints the first file of either name that meets a condition of test, such as -s, and a newline.
show_first_unit_file() {
  local unit_dirs="$1" condition="$2" own_name="$3" template_name="$4" name dir
  for name in "$own_name" "$template_name"; do
    for dir in $unit_dirs; do
      test "$condition" "$dir/$name" || continue
      cat "$dir/$name"
      echo
      return
    done
  done
}

# Prints the files that each given pattern matches, and a newline after each pattern.
show_environment_files() {
  local pattern
  for pattern; do
    # shellcheck disable=SC2086 # An EnvironmentFile may have wildcards.
    cat $pattern
    echo
  done
}

# Prints the uid and the gid of a user in two lines, or nothing if the user is unknown.
show_user_ids() {
  local user="$1"
  id -u "$user" && id -g "$user"
}
