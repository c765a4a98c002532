# shellcheck shell=dash
# Finds a node's JVM, also before it has locked any directory. Nothing here writes.

# Prints the host's time in seconds, its uptime, and the stat file of each Java process that runs with these settings.
show_jvms() {
  local settings_file="$1" process program
  date +%s
  cat /proc/uptime
  for process in /proc/[0-9]*; do
    read -r program <"$process/comm" || continue
    [ "$program" = java ] || continue
    if tr '\0' '\n' <"$process/cmdline" | grep -B 1 '[.]properties$' | names_settings "$process" "$settings_file"; then
      cat "$process/stat"
    fi
  done 2>/dev/null
}

# Succeeds if an argument on stdin names the settings file. Kafka's tools take it too, but as the value of an option.
names_settings() {
  local process="$1" settings_file="$2" argument previous='' root=''
  # In a container, the same path names another file.
  if [ -e "$process/root/." ]; then root=$process/root; fi
  while read -r argument; do
    case $previous in
    -*) ;;
    *) if [ "$root$argument" -ef "$settings_file" ] || [ "$process/cwd/$argument" -ef "$settings_file" ]; then return 0; fi ;;
    esac
    previous=$argument
  done
  return 1
}
