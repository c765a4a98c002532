#!/bin/sh
# A kubectl for a run that is killed after its next write, if the file "mortal" exists: no later call arrives.
# The API server has no kubelet, so a request to a container becomes a file for stand-in-kubelet.ts.
folder=${0%/*}
[ ! -e "$folder/killed" ] || { echo 'error: killed' >&2 && exit 1; }
verb=$5
if [ "$verb" = exec ]; then
  pod=$6
  [ "$pod" != -i ] || pod=$7
  while [ $# -gt 0 ] && [ "$1" != kafka-recovery ]; do shift; done
  case $3 in
  request_*) [ ! -e "$folder/$pod.$2.$3" ] || exit 0 ;;
  list_unclean_dirs) ls "$folder/$pod".recovery-loader-* >/dev/null 2>&1 || echo "$4"; exit 0 ;;
  *) exit 1 ;;
  esac
  cat >"$folder/$pod.$2.$3"
else
  PATH=${PATH#*:} kubectl "$@" || exit
fi
case "$verb $*" in
replace*dryRun* | patch*--dry-run=server*) ;;
exec* | patch* | replace* | delete* | annotate*) [ ! -e "$folder/mortal" ] || echo "$verb" >"$folder/killed" ;;
esac
