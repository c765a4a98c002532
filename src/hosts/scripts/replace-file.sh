# shellcheck shell=dash
# Replaces a file in one step, through a draft beside it. A function that fails prints its errors and removes the draft.

# Makes an empty draft with the file's owner and mode. It fails without a message if they would change.
begin_replacement() {
  local file="$1" draft="$2"
  {
    rm -f "$draft" &&
      cp -p "$file" "$draft" &&
      [ "$(stat -c %u:%g:%a "$file")" = "$(stat -c %u:%g:%a "$draft")" ] &&
      true >"$draft"
  } 2>&1 && return
  rm -f "$draft"
  return 1
}

# Syncs the draft, and puts it in the file's place. Some builds of busybox have no sync -f.
finish_replacement() {
  local file="$1" draft="$2"
  { sync "$draft" && mv -f "$draft" "$file" && { sync -f "$file" || sync; }; } 2>&1 && return
  rm -f "$draft"
  return 1
}
