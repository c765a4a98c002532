# shellcheck shell=dash
# Reads files and directories for shell-files.ts. Paths are absolute, so none is taken for an option.

# Prints why a path could not be read, as an errno name, without parsing a message.
failure_code() {
  local path="$1" existing="$1"
  while [ -n "$existing" ] && [ ! -e "$existing" ]; do existing=${existing%/*}; done
  if [ "$existing" = "$path" ]; then
    if [ -r "$path" ]; then printf EIO; else printf EACCES; fi
  elif [ ! -d "$existing/" ]; then
    printf ENOTDIR
  elif [ -x "$existing/" ]; then
    printf ENOENT
  else
    printf EACCES
  fi
}

# Prints a slash for each given path, after its failure code if it is unreadable, and then a zero byte. A line for each
# existing path follows: mode in hex, size, uid, gid, device, time and path. No name has a slash, so two end the path.
stat_paths() {
  local path
  for path; do
    [ -r "$path" ] || failure_code "$path"
    printf /
  done
  printf '\0'
  stat -L -c '%f %s %u %g %d %Y %n//' "$@"
}

# Prints the names in each given directory, with a slash after each name and a zero byte after each directory. It uses
# globs, since no output of ls is unambiguous for every name.
list_dirs() {
  local dir
  # A glob takes a directory that cannot be read for an empty one, and ls does not.
  ls -A "$@" >/dev/null || return
  for dir; do
    # shellcheck disable=SC2035 # print_matches has no options.
    cd "$dir" && print_matches * && print_matches .[!.]* && print_matches ..?* && cd / && printf '\0'
  done
}

# Prints the matches of one glob. A glob without a match stays as it is, and is left out.
print_matches() {
  local first="$1"
  case $first in *'*') [ -e "$first" ] || return 0 ;; esac
  printf '%s/' "$@"
}

# Prints blocks of a file. Returns 1 for an error of the file or its medium, and 255 for any other, such as a kill.
read_blocks() {
  local file="$1" block_bytes="$2" skip="$3" count="$4" message
  { message=$(dd if="$file" bs="$block_bytes" skip="$skip" count="$count" 2>&1 >&3); } 3>&1 && return
  # dd reports its errno only as the C library's text.
  case $message in
  *'Input/output error'* | *'I/O error'* | *'Bad message'* | *'needs cleaning'* | *'No data available'*) return 1 ;;
  *'No such file'* | *'Is a directory'* | *'Permission denied'*) return 1 ;;
  esac
  return 255
}

# Prints the fdinfo of a path, which has the id of its mount, and then the table of mounts.
show_mount() {
  local path="$1"
  cat /proc/self/fdinfo/9 /proc/self/mountinfo 9<"$path"
}

# Prints the inode of a file in one line, and then all locks of the host.
show_locks() {
  local file="$1"
  stat -L -c %i "$file" && cat /proc/locks
}
