# shellcheck shell=dash
# The host's end of a connection (shell.ts). It runs each line of its input that begins with the marker, and ends each
# answer with the marker and a status of three digits. session_marker is set before this script.

if [ -t 1 ]; then
  echo 'the prefix allocates a terminal: remove its -t'
  exit 1
fi
export LC_ALL=C
# shellcheck disable=SC2034 # A request is one line, so it spells a newline as "$nl".
nl='
'
cd / || :

# Appends the data that follows the request to a file. Unlike head, dd reads no byte beyond the data, so the next
# request may follow at once. A failure ends the shell, since data may be left unread.
# shellcheck disable=SC2317 # Requests call it.
append_input() {
  local file="$1" block_bytes="$2" blocks="$3" rest_bytes="$4"
  {
    { [ "$blocks" = 0 ] || dd iflag=fullblock status=none bs="$block_bytes" count="$blocks"; } &&
      { [ "$rest_bytes" = 0 ] || dd iflag=fullblock status=none bs="$rest_bytes" count=1; }
  } >>"$file" || exit 1
}

printf '%s000' "${session_marker:?}"
while IFS= read -r session_request; do
  [ "${session_request%% *}" = "$session_marker" ] || exit 1
  eval "${session_request#* }"
  printf '%s%03d' "$session_marker" $?
done
exit
