#!/bin/sh
# Stands in for Kafka. It holds the lock of its log directory until SIGTERM.
if [ $# = 1 ]; then
  mkdir -p "$KAFKA_LOG_DIRS"
  exec flock --no-fork --nonblock "$KAFKA_LOG_DIRS/.lock" "$0" "$1" locked
fi
trap 'exit 143' TERM
echo "started with $1"
sleep 3600 &
wait
