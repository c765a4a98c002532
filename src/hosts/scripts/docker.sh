# shellcheck shell=dash
# Runs as "sh -c" for supervisors/docker/. Its arguments are one of these functions, and that function's arguments.

# Runs a helper container until its input ends, and then removes it. This shell is on the operator's machine. It
# outlives the program, so it also cleans up after a kill.
run_helper() {
  local name="$1-$$"
  shift
  trap '' HUP TERM
  # The last line of stderr is reported, so Docker's hint at its help is dropped.
  { docker run --interactive --name "$name" "$@" 2>&1 >&3 | grep -v -e --help >&2; } 3>&1
  exec >/dev/null 2>&1
  # A helper that has lost its client may still be releasing a log directory, so it is never killed.
  docker rm "$name" || { docker wait "$name" && docker rm "$name"; }
}

# Prints the end of a node's log, and then that of its twin if it has one. It runs on the operator's machine.
show_container_logs() {
  local node="$1" twin="$2" twin_log
  docker logs --tail 5000 "$node" 2>&1 || return
  if twin_log=$(docker logs --tail 5000 "$twin" 2>&1); then printf '%s\n' "$twin_log"; fi
}

# Waits for receive_settings, and then becomes Kafka. It is the first process of a twin.
run_twin() {
  # shellcheck disable=SC2034 # The variables are one line, which spells a newline as "$nl".
  local start_script="$1" file="$2" seconds=0 nl
  trap 'exit 143' TERM
  until [ -e "$file" ]; do
    seconds=$((seconds + 1))
    [ "$seconds" -le 60 ] || { echo 'kafka-recovery was interrupted before it sent the settings.' && exit 1; }
    sleep 1
  done
  nl=$(printf '\n.') && nl=${nl%.}
  set -- "$start_script" "$file"
  # shellcheck disable=SC1090 # receive_settings writes it.
  . "$file.env"
  exec "$@"
}

# Reads a line that exports the node's variables, and then its settings. It runs in a twin.
receive_settings() {
  local file="$1" exports
  umask 077
  IFS= read -r exports && printf '%s\n' "$exports" >"$file.env" && cat >"$file.new" && mv "$file.new" "$file"
}

"$@"
