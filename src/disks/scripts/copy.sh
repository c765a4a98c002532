# shellcheck shell=dash
# Writes the copy of a log, for copy/host-machine.ts. The last line that a failing function prints is its error.

# The cksum of coreutils 9 is thirty times as fast as md5sum. Some builds of busybox have none.
has_cksum() {
  command -v cksum >/dev/null
}

# Prints the uid, and then a line for each obstacle to a copy into a directory: EACCES, or the error of a program.
check_access() {
  local dir="$1"
  id -u
  [ -w "$dir" ] || echo EACCES
  has_cksum || md5sum >/dev/null
  dd iflag=fullblock status=none
  return 0
}

# Prints a line for each name that follows the folder: mode in hex, size and allocated blocks.
stat_entries() {
  local folder="$1"
  shift
  (cd "$folder" && stat -c '0x%f %s %b' "$@")
}

# Prints first the KiB that a folder takes, which are 0 if it is missing.
show_allocated() {
  local folder="$1"
  du -sk "$folder" 2>/dev/null || echo 0
}

# Makes a directory and its parents for this user alone.
make_private_dir() {
  local dir="$1"
  (umask 77 && mkdir -p "$dir")
}

# Makes a new directory. The owner is uid:gid.
make_owned_dir() {
  local dir="$1" owner="$2" mode="$3"
  mkdir -m 777 "$dir" && chown "$owner" "$dir" && chmod "$mode" "$dir"
}

# Creates an empty file, which must not exist, and prints the program for its checksum.
create_file() {
  local file="$1"
  (umask 77 && set -C && : >"$file") || return
  if has_cksum; then echo cksum; else echo md5sum; fi
}

# Syncs a file, and drops it from the page cache. The time (epoch seconds) may be empty, and owner and mode absent.
finish_file() {
  local file="$1" modified_at="$2" owner="$3" mode="$4"
  [ -z "$owner" ] || { chown "$owner" "$file" && chmod "$mode" "$file"; } || return
  [ -z "$modified_at" ] || touch -d "@$modified_at" "$file" || return
  sync "$file" || return
  # Busybox cannot drop a file from the page cache.
  dd if="$file" iflag=nocache count=0 || :
}

# Reads a file in steps. Prints a dot after each step, and then the output of the checksum program.
checksum_file() {
  local file="$1" program="$2" steps="$3" step_mib="$4"
  {
    while [ "$steps" -gt 0 ] && dd bs=1048576 count="$step_mib" iflag=fullblock status=none && printf . >&3; do
      steps=$((steps - 1))
    done <"$file" | "$program"
  } 3>&1
}

# Makes a hard link in the second folder for each name that follows, which is a file in the first.
link_files() {
  local from="$1" to="$2"
  shift 2
  (cd "$from" && ln "$@" "$to")
}

# Exchanges two folders through a third name. hold.sh rolls back an exchange that ends after its first rename.
exchange_folders() {
  local current="$1" staged="$2" aside="$3"
  [ -d "$staged" ] && [ ! -e "$aside" ] && mv "$current" "$aside" || return
  if ! mv "$staged" "$current"; then
    # With neither log in place, the shell must not go on to remove the staging folder.
    mv "$aside" "$current" || exit 1
    return 1
  fi
  mv "$aside" "$staged"
}
