# shellcheck shell=dash
# Runs as "sh -c" in the containers of a held pod. Its arguments are the container's name, one of these functions,
# and that function's arguments. The API cannot stop an ephemeral container, so requests are files in its memory.
pod_files="/dev/shm/kafka-$1"
shift

# Asks the container's first process to shut down.
request_stop() {
  : >"$pod_files.stop"
}

# Lets Kafka start, with the settings on stdin. Their last line shows that they are complete.
request_start() {
  umask 077
  cat >"$pod_files.new" && [ "$(tail -n 1 "$pod_files.new")" = '#end' ] && mv "$pod_files.new" "$pod_files.start"
}

# Sends SIGTERM to the first process of the Kafka container. Where a pod shares its processes, number 1 is the sandbox.
repeat_stop_signal() {
  [ ! /proc/1/root -ef / ] || kill 1
}

# Prints each log directory that Kafka has not closed cleanly.
list_unclean_dirs() {
  local dir
  for dir; do [ -e "$dir/.kafka_cleanshutdown" ] || echo "$dir"; done
}

# Sets the traps of a container's first process.
trap_container_exit() {
  trap request_stop TERM
  trap 'rm -f "$pod_files".* ${pod_settings:+"$pod_settings"}' EXIT
}

# Keeps the helper running, so that shells can be opened in it.
run_pod_helper() {
  trap_container_exit
  until [ -e "$pod_files.stop" ]; do sleep 1; done
}

# Waits for request_start. The kubelet may start this container late, when the hold is long gone.
await_start_request() {
  local seconds=0
  trap_container_exit
  until [ -e "$pod_files.start" ]; do
    [ ! -e "$pod_files.stop" ] || exit 0
    seconds=$((seconds + 1))
    [ "$seconds" -le 120 ] || { echo 'kafka-recovery was interrupted before it started Kafka.' && exit 1; }
    sleep 1
  done
}

# Sends SIGTERM to the container's JVM, or else to its start script. The exit of a script above a JVM would kill that.
signal_kafka() {
  local pid="$1" process name jvm=''
  for process in /proc/[0-9]*; do
    read -r name <"$process/comm" && [ "$name" = java ] && [ "$process/root" -ef / ] && jvm=${process#/proc/} && kill "$jvm"
  done
  [ -n "$jvm" ] || kill "$pid"
}

# Waits for a process, and passes a request to stop on to it. A start script may ignore the signal, so it is repeated.
follow_kafka() {
  local pid="$1" status
  while kill -0 "$pid" 2>/dev/null; do
    [ ! -e "$pod_files.stop" ] || signal_kafka "$pid" 2>/dev/null
    sleep 1
  done
  wait "$pid"
  status=$?
  [ "$status" = 143 ] || return "$status"
}

# Prints the settings that the variables with this prefix stand for, as settingsInVariables does.
show_variable_settings() {
  local prefix="$1" name key value
  for name in $(env | grep -o "^${prefix}[A-Za-z0-9_]*=" | tr -d = | grep -vE '_OPTS$|^KAFKA_(LOG4J|TOOLS|JMX)_'); do
    key=$(echo "${name#"$prefix"}" | tr '[:upper:]_' '[:lower:].' | sed 's/\.\.\./-/g; s/\.\./_/g')
    eval "value=\$$name"
    [ -z "$value" ] || printf '%s=%s\n' "$key" "$value"
  done
}

# Makes the key and trust stores as Strimzi's start script does. Those of an earlier run have a password that is lost.
prepare_stores() {
  local script="$1" folder="$2"
  [ -x "$script" ] || return 0
  CERTS_STORE_PASSWORD=$(head -c 4096 /dev/urandom | LC_ALL=C tr -dc A-Za-z0-9 | cut -c 1-32)
  export CERTS_STORE_PASSWORD
  rm -rf "$folder" && mkdir -p "$folder" && (cd "${script%/*}" && "$script")
}

# Runs the node as a controller only. Its settings are joined here, so that those from Secrets never leave the pod.
run_pod_controller() {
  local start_script="$1" prefix="$3" mounted="$4" generated="$5" roles="$6"
  pod_settings="$2"
  await_start_request
  prepare_stores "${7:-}" "${8:-}" || return
  (
    umask 077
    {
      cat "$mounted"
      echo
      [ -z "$prefix" ] || show_variable_settings "$prefix"
      cat "$pod_files.start" "$generated"
    } 2>/dev/null | grep -avE '^[[:space:]]*(advertised|early\.start)\.listeners[[:space:]=:]' >"$pod_settings"
    printf '\n%s\n' "$roles" >>"$pod_settings"
  )
  # By default, Kafka asks for a log of its garbage collector. The JVM exits if that folder is read-only.
  EXTRA_ARGS='-name kafkaServer' "$start_script" "$pod_settings" &
  follow_kafka $!
}

# Runs the broker's own command until the broker has started, and then shuts it down. That needs no further request.
run_pod_loader() {
  local port_hex="$1" pid
  shift
  await_start_request
  mkfifo "$pod_files.output" || return
  "$@" >"$pod_files.output" 2>&1 &
  pid=$!
  stop_at_logged_start <"$pod_files.output" &
  stop_at_open_port "$port_hex" &
  follow_kafka "$pid"
}

# Copies Kafka's output. Only a broker that has finished its start shuts down cleanly.
stop_at_logged_start() {
  local line
  while IFS= read -r line; do
    printf '%s\n' "$line"
    case $line in
    *'Kafka Server started'* | *'KafkaServer id='*'] started'*) request_stop ;;
    *'Loading logs'*) : >"$pod_files.verbose" ;;
    esac
  done
}

# Stands in for stop_at_logged_start if Kafka prints only warnings. 0A is the state LISTEN.
stop_at_open_port() {
  local port_hex="$1"
  until grep -qs ":$port_hex [0:]* 0A " /proc/net/tcp /proc/net/tcp6; do sleep 2; done
  sleep 10
  [ -e "$pod_files.verbose" ] || request_stop
}

"$@"
