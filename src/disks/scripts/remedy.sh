# shellcheck shell=dash
# Makes and undoes the changes of a remedy, for remedy/host-work.ts, during a hold of hold.sh. A remedy can have
# thousands of changes, so these functions use built-in commands wherever they can. The variables named batch_* last
# between requests. The last line that a failing function prints is its error.

# Begins a batch of changes in a log directory. Batches are numbered from 0 and sent without waiting for an answer, so
# this fails unless the batch before has reached end_batch.
begin_batch() {
  local number="$1" dir="$2"
  [ "$number" = 0 ] || [ "$batch_state" = ended ] || return
  batch_state=begun batch_dir=$dir
}

# Lets the next batch begin.
end_batch() {
  batch_state=ended
}

# Prints a zero byte for a change that was made. Their number identifies the change that fails.
made() {
  printf '\0'
}

# Writes a file, which must not exist.
write_draft() {
  local draft="$1" text="$2" status
  recheck_hold "$batch_dir" || return
  set -C
  true >"$draft"
  status=$?
  set +C
  [ "$status" = 0 ] || return
  printf %s "$text" >>"$draft" && return
  # The error of the built-in printf does not say that the disk is full, and that of cat does.
  printf %s "$text" | cat >>"$draft"
  return 1
}

# Copies the first bytes of a file to a new one, and reads them back.
copy_head() {
  local file="$1" draft="$2" bytes="$3"
  write_draft "$draft" '' && head -c "$bytes" "$file" >>"$draft" || return
  # Retention goes by the time of the file where records have no timestamps.
  touch -r "$file" "$draft" || return
  [ "$(head -c "$bytes" "$file" | md5sum)" = "$(md5sum <"$draft")" ] && return
  echo "$draft does not read back as it was written"
  return 1
}

# Copies a file from the byte with this number on, where 1 is the first, and reads the copy back.
copy_tail() {
  local file="$1" draft="$2" first="$3"
  write_draft "$draft" '' && tail -c "+$first" "$file" >>"$draft" || return
  [ "$(tail -c "+$first" "$file" | md5sum)" = "$(md5sum <"$draft")" ] && return
  echo "$draft does not read back as it was written"
  return 1
}

# Gives an ownership, such as "1000:1000 00644", to the files that follow it.
own_files() {
  local ownership="$1" file
  local owner="${ownership% *}" mode="${ownership#* }"
  shift
  chown "$owner" "$@" && chmod "$mode" "$@" && return
  # Where one command for all files fails, one for each finds the first that does.
  for file; do
    chown "$owner" "$file" && chmod "$mode" "$file" && made || return
  done
}

# Syncs the file system of a path. Some builds of busybox have no sync -f, and sync all file systems instead.
sync_file_system() {
  local path="$1"
  if sync -f /dev/null 2>/dev/null; then sync -f "$path"; else sync; fi
}

# Does what own_files does, and syncs the files.
seal_files() {
  local ownership="$1" first_file="$2"
  shift
  own_files "$ownership" "$@" || return
  # After a sync of the file system, that of each file is quick. Only the latter reports every error.
  [ $# -lt 16 ] || sync_file_system "$first_file" || return
  sync "$@"
}

# Makes the given folders and their parents for this user alone.
make_folders() {
  [ $# = 0 ] || (umask 77 && mkdir -p "$@")
}

# Prints 1 if the given folders are on one file system, and otherwise a higher number.
count_devices() {
  stat -L -c %d "$@" 2>&1 | uniq | wc -l
}

# Takes all folders of a batch. If they are on one file system, no move has to check that again.
note_devices() {
  batch_devices=$(count_devices "$@")
}

# Succeeds if two folders of the batch are on one file system.
share_device() {
  local one="$1" other="$2"
  [ "$batch_devices" = 1 ] || [ "$one" = "$other" ] || [ "$(count_devices "$one/" "$other/")" -eq 1 ]
}

# Moves a file or folder to a path that must be free.
move_path() {
  local from="$1" to="$2"
  local partial="$to.partial"
  recheck_hold "$batch_dir" || return
  if [ -e "$to" ] || [ -L "$to" ]; then
    echo "$to exists"
    return 1
  fi
  if share_device "${from%/*}" "${to%/*}"; then
    mv "$from" "$to"
  else
    # Between two file systems, the source stays until its copy is whole and synced.
    rm -rf "$partial" && cp -a "$from" "$partial" && sync_file_system "$partial" &&
      mv "$partial" "$to" && sync_file_system "$to" && rm -rf "$from"
  fi
}

# Moves a path out of a log directory, into a folder that may not exist yet.
move_out() {
  local from="$1" to="$2"
  [ -d "${to%/*}" ] || make_folders "${to%/*}" || return
  move_path "$from" "$to"
}

# Undoes move_out. A file that is in the place goes to the third path: an interrupted move between file systems leaves
# the file in both places, and a later start may write an index.
move_back() {
  local moved="$1" place="$2" displaced="$3"
  [ ! -f "$place" ] || move_out "$place" "$displaced" || return
  move_path "$moved" "$place"
}
