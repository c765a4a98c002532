# shellcheck shell=dash
# Tests a broker's listener from its own host. Nothing here writes.

# Sends an ApiVersions request. Prints "connected" once the port has accepted, and "answered" at any reply or close.
# Kafka's own start scripts need bash too.
ask_listener() {
  local host="$1" port="$2" seconds="$3"
  # shellcheck disable=SC2016 # The inner shell expands the arguments.
  timeout "$seconds" bash -c 'exec 3<>"/dev/tcp/$1/$2" || exit
    echo connected
    printf "\0\0\0\12\0\22\0\0\0\0\0\1\377\377" >&3
    read -r -n 1 -d "" <&3
    echo answered' bash "$host" "$port" 2>/dev/null
}
