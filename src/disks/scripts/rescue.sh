# shellcheck shell=dash
# Keeps the segments that a follower has truncated, for rescue/truncated-segments.ts. The broker may be running.

# Hard-links the truncated segments of a partition's folder into another folder, under the names that they had. A link
# from an earlier call stays. Kafka may delete a file at any moment, which is no failure.
link_truncated() {
  local folder="$1" target="$2" file link
  # In a folder that cannot be listed, the pattern below would match nothing.
  ls "$folder" >/dev/null || return
  for file in "$folder"/*.log.deleted; do
    link=${file##*/}
    link=$target/${link%.deleted}
    if [ -s "$file" ] && [ ! -e "$link" ]; then
      [ -d "$target" ] || (umask 77 && mkdir -p "$target") || return
      ln "$file" "$link" || [ ! -e "$file" ] || return
    fi
  done
}
