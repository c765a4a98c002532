# shellcheck shell=dash
# Keeps the segments that a follower has truncated, for rescue/truncated-segments.ts. The broker may be running.

# Hard-links the truncated segments of a partition's folder into another log directory, under the names that they had. A
# link from an earlier call stays. Kafka may delete a file at any moment, which is no failure.
#
# A log that is wiped twice has two segments of one name. The second is linked in TARGET-2, a third in TARGET-3.
link_truncated() {
  local folder="$1" target="$2" file name link wipe
  # In a folder that cannot be listed, the pattern below would match nothing.
  ls "$folder" >/dev/null || return
  for file in "$folder"/*.log.deleted; do
    name=${file##*/}
    name=${folder##*/}/${name%.deleted}
    link=$target/$name wipe=1
    while [ -e "$link" ] && [ ! "$link" -ef "$file" ]; do
      wipe=$((wipe + 1))
      link=$target-$wipe/$name
    done
    if [ -s "$file" ] && [ ! -e "$link" ]; then
      [ -d "${link%/*}" ] || (umask 77 && mkdir -p "${link%/*}") || return
      ln "$file" "$link" || [ ! -e "$file" ] || return
    fi
  done
}
