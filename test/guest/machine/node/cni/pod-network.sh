#!/bin/sh
# A CNI plugin that connects each new pod to the bridge `pods`, with a new address. The link ends with the pod's namespace.
# containerd also calls it as the plugin `loopback`.
set -eu
cat >/dev/null
if [ "$CNI_COMMAND" != ADD ]; then exit; fi
if [ "$CNI_IFNAME" = lo ]; then echo '{"cniVersion": "0.3.1"}' && exit; fi

number=2
until (set -C && : >/run/pod-addresses/$number) 2>/dev/null; do
  while [ -e /run/pod-addresses/$number ]; do number=$((number + 1)); done
done
address=10.244.$((number / 256)).$((number % 256))/16
ip link add pod$number up master pods type veth peer name eth0 netns "$CNI_NETNS"
printf '%s\n' 'link set lo up' "address add $address dev eth0" 'link set eth0 up' | nsenter --net="$CNI_NETNS" ip -batch -
printf '{"cniVersion": "0.3.1", "interfaces": [{"name": "eth0"}], "ips": [{"version": "4", "interface": 0, "address": "%s"}]}' $address
