#!/bin/sh
# start.sh KUBELET_PORT runs in the guest, from the node's disk at /mnt. It starts DNS, containerd and the kubelet.
set -eu
[ "$(hostname)" = guest ]
# These would wake up for each link and mount of a pod.
systemctl stop 'systemd-udevd*' 'systemd-networkd.*' systemd-logind
cp -a /mnt/usr/lib/x86_64-linux-gnu/*.so.* /usr/lib/x86_64-linux-gnu
mkdir -p /run/pod-addresses /run/pod-names
echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6
printf '%s\n' 'link add pods up address 02:00:00:00:00:01 type bridge' 'address add 10.244.0.1/16 dev pods' | ip -batch -
echo 'nameserver 10.244.0.1' >/etc/resolv.conf
/mnt/usr/sbin/dnsmasq --no-resolv --no-hosts --local=/#/ --addn-hosts=/run/pod-names --pid-file=/run/dnsmasq.pid --log-facility=/dev/null

systemd-run --quiet --unit pod-runtime --service-type notify --property Delegate=yes --property TimeoutStartSec=600 \
  --setenv GOGC=400 containerd --config /mnt/containerd.toml --log-level warn
ctr --connect-timeout 120s --namespace k8s.io images import /mnt/images.tar >/dev/null
systemd-run --quiet --unit kubelet --setenv GOGC=400 --property Restart=on-failure /mnt/kubelet --config /mnt/kubelet.yaml \
  --kubeconfig /run/kubeconfig --hostname-override 127.0.0.1 --node-ip 10.0.2.15 --port "$1" --housekeeping-interval 10m
