#!/bin/sh
# These options make a start cheap under emulation. The class archive needs the jars in one order, which a glob gives.
classpath=
for jar in /opt/kafka/libs/*.jar; do classpath=${classpath:+$classpath:}$jar; done
log=-Dorg.slf4j.simpleLogger
# shellcheck disable=SC2086
exec /opt/java/bin/java -Xms400m -Xmx400m -Xmn200m -XX:+UseSerialGC -XX:-UsePerfData -XX:TieredStopAtLevel=1 \
  -XX:-PrintWarnings -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
  -XX:SharedArchiveFile=/opt/kafka/classes.jsa -Dlog4j2.disable.jmx=true \
  $log.logFile=System.out $log.showThreadName=false $log.showDateTime=true "$log.dateTimeFormat=[yyyy-MM-dd HH:mm:ss,SSS]" \
  ${KAFKA_OPTS-} -cp "$classpath" "$@"
