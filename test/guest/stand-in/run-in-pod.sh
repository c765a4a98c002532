#!/bin/sh
# Stands in for an image's command in a pod. It generates settings from KAFKA_*, and echoes what arrives on port 9092.
# It exits if the disk has the file "crash" or a zeroed checkpoint. The file "slow" delays the port by its number of seconds.
awk 'BEGIN { for (name in ENVIRON) if (name ~ /^KAFKA_/ && name != "KAFKA_OPTS") {
  key = tolower(substr(name, 7)); gsub(/_/, ".", key); print key "=" ENVIRON[name] } }' >/opt/kafka/config/server.properties
if [ -e "$KAFKA_LOG_DIRS/crash" ] || cmp -s -n 1 /dev/zero "$KAFKA_LOG_DIRS/replication-offset-checkpoint"; then
  echo 'the disk is damaged'
  exit 7
fi
{
  if [ -e "$KAFKA_LOG_DIRS/slow" ]; then sleep "$(cat "$KAFKA_LOG_DIRS/slow")"; fi
  exec nc -ll -p 9092 -e cat
} &
exec /opt/kafka/bin/kafka-server-start.sh /opt/kafka/config/server.properties
