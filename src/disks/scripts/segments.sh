# shellcheck shell=dash
# Runs SegmentCheck.java for host-segment-check.ts. It writes only that class, into a private folder that it removes.

# Prints the path of a Java launcher. The PATH of sudo often lacks the one that Kafka's unit names.
find_java() {
  local java
  for java in "$(command -v java)" "${JAVA_HOME:-/usr}/bin/java" /usr/lib/jvm/*/bin/java /usr/java/*/bin/java; do
    [ -x "$java" ] && echo "$java" && return
  done
  return 1
}

# Prints what SegmentCheck prints for the arguments that follow its class file, which is given in base64.
check_segments() (
  class="$1"
  shift
  java=$(find_java) || exit
  # Shared memory can be written also if the disk is full, or the container's root is read-only.
  folder=$(mktemp -d /dev/shm/kafka-recovery.XXXXXX || mktemp -d) || exit
  trap 'rm -r "$folder"' EXIT
  trap exit HUP INT TERM PIPE
  echo "$class" | base64 -d >"$folder/SegmentCheck.class" || exit
  # These are meant for the broker, and can load agents that listen on its ports.
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  LC_ALL=C.UTF-8 "$java" -Xmx16m -XX:MaxDirectMemorySize=128m -XX:+UseSerialGC -XX:-UsePerfData -XX:+DisplayVMOutputToStderr -cp "$folder" SegmentCheck "$@"
)
