#!/bin/sh
# Gives dnsmasq the pods' names. Each line of the input is one endpoint slice: SLICE ADDRESS NAME ADDRESS NAME...
while read -r slice records; do
  # shellcheck disable=SC2086
  printf '%s %s\n' $records >"/run/pod-names/$slice"
  read -r pid </run/dnsmasq.pid
  kill -HUP "$pid"
done
