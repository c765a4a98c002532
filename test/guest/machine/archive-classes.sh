#!/bin/sh
# Runs natively in the image's root, with a network of its own. It lists the classes that a node loads in a first start,
# under clients, after a crash and in a shutdown, and archives them. The emulated nodes then do not have to parse them.
set -eu
mount -t proc proc /proc
ip link set lo up
hostname localhost
export CLUSTER_ID=classes-of-kafka-node1 KAFKA_NODE_ID=1 KAFKA_PROCESS_ROLES=broker,controller KAFKA_LOG_DIRS=/tmp/data \
  KAFKA_LISTENERS=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093 KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER \
  KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093 KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1 KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS=1 \
  KAFKA_BROKER_SESSION_TIMEOUT_MS=4000 KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0 KAFKA_LOG_CLEANER_DEDUPE_BUFFER_SIZE=2097152
run=/opt/kafka/bin/kafka-run-class.sh

start_node() {
  : >/tmp/log
  KAFKA_OPTS=-XX:DumpLoadedClassList=/tmp/%p.classes /etc/kafka/docker/run >>/tmp/log 2>&1 &
  until grep -q 'Kafka Server started' /tmp/log; do
    kill -0 $! || { cat /tmp/log && exit 1; }
    sleep 0.5
  done
}

client() {
  $run "org.apache.kafka.tools.$1" --bootstrap-server localhost:9092 --topic records "$2" "$3" ${4:+"$4"} >/tmp/client
}

start_node
client VerifiableProducer --max-messages 1
client consumer.ConsoleConsumer --max-messages 1 --from-beginning
kill -KILL $!
wait
start_node
kill $!
wait

# The last line of a killed node's list may be incomplete.
for list in /tmp/*.classes; do sed -e '$d' -e 's/ id: [0-9]*$//' -e '/ source: /d' "$list"; done | awk '!seen[$0]++' >/tmp/all
$run -Xshare:dump -XX:SharedClassListFile=/tmp/all >/tmp/log 2>&1 || { tail /tmp/log && exit 1; }
rm -rf /tmp/* /opt/kafka/config/*
