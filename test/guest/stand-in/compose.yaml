# Scripts stand in for Kafka. Node 71 has an anonymous volume, node 72 a named one, and node 73 has none.
name: stand-in
services:
  a: &node
    image: guest/kafka
    pull_policy: never
    restart: always
    ports: ["17071:9092"]
    networks: { default: {}, quorum: { aliases: [voter-a] } }
    volumes:
      - &run /srv/stand-in/run.sh:/etc/kafka/docker/run:ro
      - &server /srv/stand-in/server.sh:/opt/kafka/bin/kafka-server-start.sh:ro
      - &flock /usr/bin/flock:/bin/flock:ro
    environment: &settings
      KAFKA_NODE_ID: 71
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_LISTENERS: INSIDE://:19092,CONTROLLER://:9093,OUTSIDE://:9092
      KAFKA_ADVERTISED_LISTENERS: INSIDE://a:19092,OUTSIDE://localhost:17071
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT,OUTSIDE:PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 71@voter-a:9093,72@b:9093,73@c:9093
      KAFKA_OPTS: "-Dpassword='secret-of-variable'\n-Dsecond=line"
  b:
    <<: *node
    restart: on-failure:50
    user: "1000:0"
    ports: ["127.0.0.1:17072:9092"]
    networks: [default]
    volumes: [*run, *server, *flock, "data:/var/lib/kafka/data"]
    environment: { <<: *settings, KAFKA_NODE_ID: 72, KAFKA_ADVERTISED_LISTENERS: "OUTSIDE://b:9092" }
  c:
    <<: *node
    ports: []
    networks: [default]
    environment: { <<: *settings, KAFKA_NODE_ID: 73, KAFKA_LOG_DIRS: /tmp/kraft-combined-logs }
networks: { quorum: {} }
volumes: { data: {} }
