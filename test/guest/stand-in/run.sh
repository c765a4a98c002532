#!/bin/sh
# Stands in for an image's command. It generates settings, and exits if the file "crash" is on the disk.
printf '%s\n' "node.id=$KAFKA_NODE_ID" 'ssl.key.password=secret-of-file' >/opt/kafka/config/server.properties
if [ -e "$KAFKA_LOG_DIRS/crash" ]; then
  sleep 3
  exit 7
fi
exec /opt/kafka/bin/kafka-server-start.sh /opt/kafka/config/server.properties
