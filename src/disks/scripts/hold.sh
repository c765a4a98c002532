# shellcheck shell=dash
# Holds a broker down, for copy/host-machine.ts. A shell cannot take Kafka's lock, so it replaces meta.properties until
# it ends. The variables named hold_* last between requests. The last line that a failing function prints is its error.
#
# Every return here names its status. Inside a trap, a bare return of bash gives the status from before the trap, so a
# failed rollback would count as done, and the broker would be released without one of its logs.

# Sets the names in a log directory. The last is a glob for the logs that a half exchange has left aside.
set_hold_names() {
  hold_meta="$1" hold_original="$2" hold_lock="$3" hold_asides="$4"
  hold_draft=$hold_original.new
}

# Sets the text that replaces meta.properties, its first line, and the error for a broker that has started nevertheless.
set_hold_texts() {
  hold_text="$1" hold_first_line="$2" hold_started_error="$3"
}

# Sets the log directories. A shell has no arrays, so they are kept as hold_dir_1, hold_dir_2 and so on.
set_hold_dirs() {
  local dir
  hold_count=0
  for dir; do
    hold_count=$((hold_count + 1))
    eval "hold_dir_$hold_count=\$dir"
  done
}

# Calls a function with each log directory, until it fails.
each_hold_dir() {
  local action="$1" number=0 dir
  while [ "$number" -lt "$hold_count" ]; do
    number=$((number + 1))
    eval "dir=\$hold_dir_$number"
    "$action" "$dir" || return $?
  done
}

# Keeps a directory open as descriptor 8, which distinguishes this hold from that of a killed shell. Prints the rivals.
claim_hold() {
  local first_dir="$1"
  # Without "command", a failure of exec would end the shell.
  command exec 8<"$first_dir" && each_hold_dir show_rivals
}

# Prints /proc/PID/fd/8 for each other process that has claimed a directory.
show_rivals() {
  local dir="$1" descriptor
  for descriptor in /proc/[0-9]*/fd/8; do
    [ "$descriptor" = /proc/$$/fd/8 ] || [ ! "$descriptor" -ef "$dir" ] || echo "$descriptor"
  done
}

# Ends the claim, and changes no file.
drop_claim() {
  trap - EXIT HUP INT PIPE TERM
  exec 8<&-
}

# Holds all directories until release_hold, or until the shell ends.
take_hold() {
  trap 'trap "" HUP INT PIPE TERM; restore_dirs >/dev/null 2>&1' EXIT
  trap exit HUP INT PIPE TERM
  repair_dirs && each_hold_dir replace_meta
}

# Releases all directories. The claim ends even if that fails.
release_hold() {
  local status
  restore_dirs
  status=$?
  drop_claim
  [ "$status" = 0 ]
}

# Restores each meta.properties, but only once every log is in its place.
restore_dirs() {
  repair_dirs && each_hold_dir restore_meta
}

# Repairs what an interrupted run has left, or fails if that takes a decision.
repair_dirs() {
  each_hold_dir roll_back_exchanges && each_hold_dir refuse_two_metas
}

# Returns each log that was moved aside, unless another has taken its place.
roll_back_exchanges() {
  local dir="$1" log
  for log in "$dir"/$hold_asides; do
    [ ! -e "$log" ] || [ -e "$dir/${log##*/}" ] || mv "$log" "$dir" || return $?
  done
  sync "$dir"
}

# Fails if something, such as a start script, has written a meta.properties beside the original.
refuse_two_metas() {
  local dir="$1"
  if ! is_held "$dir" && [ -e "$dir/$hold_original" ]; then
    echo "$dir has both $hold_meta and $hold_original: keep one"
    return 1
  fi
}

# Renames the original meta.properties, and writes the holding one.
replace_meta() {
  local dir="$1"
  local meta="$dir/$hold_meta" draft="$dir/$hold_draft"
  is_held "$dir" || mv "$meta" "$dir/$hold_original" || return $?
  if ! { echo "$hold_text" >"$draft" && chmod 644 "$draft" && sync "$draft" && mv "$draft" "$meta"; }; then
    # On a full disk, the missing file alone holds the broker.
    rm -f "$draft" || return $?
  fi
  sync "$dir"
}

# Undoes replace_meta, also in a directory that had no meta.properties.
restore_meta() {
  local dir="$1"
  rm -f "$dir/$hold_draft"
  if [ -e "$dir/$hold_original" ]; then
    mv -f "$dir/$hold_original" "$dir/$hold_meta" || return $?
  elif is_held "$dir"; then
    rm -f "$dir/$hold_meta" || return $?
  fi
  sync "$dir"
}

# Succeeds if meta.properties is missing, or is the holding one.
is_held() {
  local dir="$1" first_line=''
  IFS= read -r first_line 2>/dev/null <"$dir/$hold_meta"
  [ ! -e "$dir/$hold_meta" ] || [ "$first_line" = "$hold_first_line" ]
}

# Succeeds if a directory is held, and remembers the state of its lock for recheck_hold.
confirm_hold() {
  local dir="$1"
  hold_lock_inode=$(stat -L -c %i "$dir/$hold_lock")
  find_lock_entry
  hold_confirmed_entry=$hold_lock_entry
  is_held "$dir"
}

# Repeats the last confirm_hold without a process or a round trip.
recheck_hold() {
  local dir="$1"
  is_held "$dir" && is_lock_unchanged "$dir" && return 0
  echo "$hold_started_error"
  return 1
}

# Succeeds if the lock file has not appeared since confirm_hold, and has no new holder.
is_lock_unchanged() {
  local dir="$1"
  if [ -z "$hold_lock_inode" ]; then
    [ ! -e "$dir/$hold_lock" ]
  else
    find_lock_entry
    [ -z "$hold_lock_entry" ] || [ "$hold_lock_entry" = "$hold_confirmed_entry" ]
  fi
}

# Sets hold_lock_entry to the lock's line of /proc/locks without its number, or to nothing.
find_lock_entry() {
  local entry
  hold_lock_entry=''
  while read -r entry; do
    case $entry in *":$hold_lock_inode "*) hold_lock_entry=${entry#* } ;; esac
  done 2>/dev/null </proc/locks
}
