import { connectingWords, type ToolConnection } from '../../kafka/cluster/tool-connection.js'
import { commandText, shellWord } from '../../lib/text/command-text.js'

/**
 * `guard.sh`, for POSIX shells: looks at the cluster with Kafka's tools, and runs the command of a step only where it is still to be done and nothing that
 * it depends on has changed. The original order does not depend on brokers: it is restored whichever came or went, unless that would have a broker elected
 * by its role (predicted-winner.ts), which may be an emptied one. `brokers`: those that were up when the plan was made.
 */
export function guardScript(tools: ToolConnection, brokers: readonly number[]): string {
  const connection = commandText(connectingWords(tools))
  const client = commandText([tools.servers, ...(tools.commandConfig === null ? [] : [tools.commandConfig])])
  return String.raw`#!/bin/sh
# sh guard.sh STEP BATCH COMMAND...
# Looks at the cluster first, then runs COMMAND: only if the step is still to be done, and if no broker came or went
# and no partition of the batch changed since the plan was made. STEP: reorder, elect, restore or verify.
# restore runs whichever brokers came or went.
set -eu
step=$1 batch=$2 up=
shift 2
planned_brokers=${shellWord(brokers.join(' '))}

# One line: offline partitions, those in their original order, those in the order for the election, those that differ,
# and those that a broker of $up other than the planned leader would lead at the next change. What is wrong goes to stderr.
look() {
  now=$(kafka-topics.sh ${connection} --describe) || exit 1
  printf '%s\n' "$now" | awk -F '\t' -v step="$step" -v up=" $up " '
    function wrong(name, text) { differ++; print name ": " text | "cat >&2" }
    function live(list, leader,   ids, i, some) {
      for (i = split(list, ids, ","); i > 0; i--) if (ids[i] != leader && index(up, " " ids[i] " ")) some = 1
      return some
    }
    function wakes(isr, elr, last, leader) {
      if (isr != "") return live(isr, leader)
      return elr != "" ? live(elr, leader) : last !~ /,/ && live(last, leader)
    }
    FNR == NR { plan[$1 "-" $2] = $0; next }
    {
      split("", shown)
      for (i = 1; i <= NF; i++) if (at = index($i, ": ")) shown[substr($i, 1, at - 1)] = substr($i, at + 2)
      name = shown["Topic"] "-" shown["Partition"]
      if (!("Partition" in shown) || !(name in plan)) next
      split(plan[name], want, "\t")
      delete plan[name]
      leader = shown["Leader"]; replicas = shown["Replicas"]
      if (leader == "none") offline++
      if (replicas != want[4] && replicas != want[5]) wrong(name, "its assignment is now " replicas)
      else if (want[4] != want[5] && replicas == want[4]) original++
      else if (want[4] != want[5]) reordered++
      if (leader != "none" && leader != want[3] && step != "restore") wrong(name, "broker " leader " leads it, not " want[3])
      if (leader == "none" && step == "verify") wrong(name, "it has no leader")
      if (leader == "none" && wakes(shown["Isr"], shown["Elr"], shown["LastKnownElr"], want[3])) woken++
      if (leader == "none" && shown["Isr"] != want[6] && step != "restore") wrong(name, "its ISR is now [" shown["Isr"] "]")
    }
    END {
      for (name in plan) wrong(name, "the cluster does not show it")
      print offline + 0, original + 0, reordered + 0, differ + 0, woken + 0
    }' "$batch/partitions.txt" -
}

count() {
  counts=$(look)
  set -- $counts
  offline=$1 original=$2 reordered=$3 differ=$4 woken=$5
  case $step in
    reorder) todo=$((offline > 0 ? original : 0)) ;;
    elect) todo=$offline ;;
    restore) todo=$reordered ;;
    verify) todo=$((offline + reordered)) ;;
    *) echo "$step: not a step" >&2; exit 2 ;;
  esac
}
stop() {
  echo "$batch, $step: STOPPED: $1" >&2
  if [ "$step" != restore ] && [ "$reordered" -gt 0 ]; then
    echo "Before a new runbook restore the original order of $reordered, in $PWD:" >&2
    grep "^sh guard.sh restore $batch " runbook.sh >&2
  fi
  exit 1
}

count
if [ "$differ" -gt 0 ]; then
  [ "$step" != restore ] || stop "$differ differ from the plan: take them out of $batch/*, then run this line again"
  stop "$differ differ from the plan: make a new runbook"
fi
if [ "$step" = verify ]; then
  [ "$todo" -eq 0 ] || stop "$offline without a leader, $reordered still reordered: run the lines of this batch again"
  echo "$batch: all leaders are as planned, all assignments as before"
  exit 0
fi
if [ "$todo" -eq 0 ]; then
  echo "$batch, $step: nothing to do"
  exit 0
fi
[ "$step" != elect ] || [ "$original" -eq 0 ] || stop "$original are not reordered yet: run the line above first"
if [ "$offline" -gt 0 ]; then
  up=$(kafka-broker-api-versions.sh ${connection} |
    sed -n 's/^[^ ]* (id: \([0-9]*\) .*-> ($/\1/p' | sort -n | paste -s -d ' ' -)
  if [ "$step" = restore ]; then
    count
    [ "$woken" -eq 0 ] ||
      stop "a broker that is back would lead $woken, perhaps with less: do what kafka-recovery status says, then run this line again"
  elif [ "$up" != "$planned_brokers" ]; then
    stop "brokers $up are up, the plan was made with $planned_brokers: make a new runbook"
  fi
fi

echo "$batch, $step: $todo to do"
if ! "$@"; then
  case $step in
    # The orders have to be restored anyway; verify names what has no leader.
    elect) echo "$batch, elect: some elections failed; go on with the next line" >&2 ;;
    # A broker may have gone down since: kafka-reassign-partitions refuses that, and the controller does not.
    restore) kafka-run-class.sh SetOrder.java "$batch/restore.json" ${client} || stop 'the command failed' ;;
    *) stop 'the command failed' ;;
  esac
fi
# Brokers show a change some time after it was made.
for _ in 1 2 3 4 5; do
  count 2> /dev/null
  [ "$todo" -gt 0 ] || break
  sleep 1
done
`
}

/**
 * `SetOrder.java`: sets orders of replicas with Kafka's own admin client. kafka-reassign-partitions refuses every list with a broker that is down ("Unknown
 * broker id", ReassignPartitionsCommand.verifyBrokerIds; measured on 4.4.0), and the controller accepts it.
 */
export const SET_ORDER_SOURCE = `import java.io.*;
import java.util.*;
import com.fasterxml.jackson.databind.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.TopicPartition;

/** SetOrder FILE SERVERS [CLIENT_PROPERTIES]: FILE is one of kafka-reassign-partitions. */
public class SetOrder {
  public static void main(String[] args) throws Exception {
    Properties client = new Properties();
    if (args.length > 2) try (InputStream in = new FileInputStream(args[2])) { client.load(in); }
    client.put("bootstrap.servers", args[1]);
    Map<TopicPartition, Optional<NewPartitionReassignment>> orders = new HashMap<>();
    for (JsonNode one : new ObjectMapper().readTree(new File(args[0])).get("partitions")) {
      List<Integer> replicas = new ArrayList<>();
      for (JsonNode id : one.get("replicas")) replicas.add(id.asInt());
      TopicPartition partition = new TopicPartition(one.get("topic").asText(), one.get("partition").asInt());
      orders.put(partition, Optional.of(new NewPartitionReassignment(replicas)));
    }
    try (Admin admin = Admin.create(client)) { admin.alterPartitionReassignments(orders).all().get(); }
  }
}
`
