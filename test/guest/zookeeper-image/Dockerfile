# Kafka 3 and ZooKeeper in the layout of Confluent's images. docker-zookeeper.test.ts adds `libs` to the context.
FROM guest/kafka
USER root
RUN rm -r /opt/kafka/libs /opt/kafka/classes.jsa /etc/kafka/docker && ln -s /opt/kafka/bin/kafka-server-start.sh /usr/bin/kafka-server-start
COPY libs /opt/kafka/libs
COPY run.sh /etc/confluent/docker/run
USER appuser
CMD ["/etc/confluent/docker/run"]
