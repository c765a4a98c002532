# shellcheck shell=dash
# Prints the lines with a phrase in the last bytes of a server log, and of the files into which it was rotated in the
# last two days. A power loss leaves zeros in such a file, so grep must not take it for a binary one.
search_server_logs() {
  local dir="$1" name="$2" bytes="$3" phrase="$4"
  find -L "$dir" -maxdepth 1 -type f \( -name "$name" -o -name "$name.*" \) -mtime -2 -exec tail -c "$bytes" {} + |
    grep -aF "$phrase"
}
