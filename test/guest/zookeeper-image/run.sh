#!/bin/sh
# Like Confluent's images, Kafka and ZooKeeper have the same command, and each start writes the settings.
if [ "$COMPONENT" = zookeeper ]; then
  exec /opt/kafka/bin/kafka-run-class.sh -Dzookeeper.admin.enableServer=false -Dzookeeper.jmx.log4j.disable=true \
    org.apache.zookeeper.server.ZooKeeperServerMain "$ZOOKEEPER_CLIENT_PORT" /var/lib/kafka/data
fi
env | awk -F= 'BEGIN { print "log.dirs=/var/lib/kafka/data" } /^KAFKA_/ && $1 != "KAFKA_OPTS" {
  key = tolower(substr($1, 7)); gsub("_", ".", key); print key substr($0, length($1) + 1)
}' >/etc/kafka/kafka.properties
exec /usr/bin/kafka-server-start /etc/kafka/kafka.properties
