# shellcheck shell=dash
# Runs as "sh -c" for supervisors/kubernetes/. Its arguments are one of these functions, and that function's arguments.

# Prints the ends of a container's previous and present logs. Between two starts, both are the same log. The arguments
# are the command "kubectl logs", and it runs on the operator's machine.
show_pod_logs() {
  local previous present
  previous=$("$@" --previous 2>/dev/null) || previous=
  case $previous in 'unable to retrieve container logs'*) previous= ;; esac
  present=$("$@") || [ -n "$previous" ] || return
  [ -z "$previous" ] || [ "$previous" = "$present" ] || printf '%s\n' "$previous"
  printf '%s\n' "$present"
}

# Prints the path of the running Kafka's settings file, and then its settings and overrides. It runs in a pod. Before
# Kafka runs it prints nothing, since the file may then be half written, or still be the image's sample.
show_running_settings() {
  local processes="$1" process file
  for process in "$processes"/[0-9]*; do
    [ "$process/root" -ef / ] || continue
    tr '\0' '\n' <"$process/cmdline" | {
      while IFS= read -r file && [ "$file" != kafka.Kafka ]; do :; done
      IFS= read -r file && cd "$process/cwd" && [ -r "$file" ] || exit
      printf '%s\n' "$file"
      { cat "$file" && printf '\n\n' && cat; } | drop_credentials
    } && return
  done
  return 0
}

# Prints the node id and the path of each log directory in or below these folders, an empty line, and the settings in a
# file. It runs in a pod.
show_stored_node() {
  local file="$1" dir
  shift
  for dir; do show_node_ids "${dir%/}" 2; done
  echo
  [ ! -r "$file" ] || { cat "$file" && echo; } | drop_credentials
}

# Searches so many levels below a folder. It does not descend into a log directory, which may have thousands of folders.
show_node_ids() {
  local dir="$1" levels="$2" line below
  if [ -r "$dir/meta.properties" ]; then
    line=$(grep -aE -m 1 '^(node|broker)\.id=[0-9]' "$dir/meta.properties" | tr -cd '0-9')
    [ -z "$line" ] || printf '%s %s\n' "$line" "$dir"
  elif [ "$levels" -gt 0 ]; then
    for below in "$dir"/*/; do show_node_ids "${below%/}" $((levels - 1)); done
  fi
}

# Copies a properties file without its comments and the values of its credentials, so that those never leave the pod.
drop_credentials() {
  local line key is_continued='' is_dropped=''
  while read -r line; do
    line=${line#--override=}
    key=${line%%[=: ]*}
    [ -n "$is_continued" ] || case $key in
      [\#!]* | --override) continue ;;
      *password* | *jaas* | *secret* | *token* | *credential* | *.key | *user.info | *license)
        is_dropped=1
        printf '%s\n' "$key=\${withheld}"
        ;;
      *) is_dropped= ;;
    esac
    [ -n "$is_dropped" ] || printf '%s\n' "$line"
    case ${line%[[:cntrl:]]} in *[!\\]\\\\) is_continued= ;; *\\) is_continued=1 ;; *) is_continued= ;; esac
  done
}

"$@"
