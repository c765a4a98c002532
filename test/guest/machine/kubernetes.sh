# shellcheck shell=bash disable=SC2034,SC2154
# guest.sh reads this file to make its guest a Kubernetes node, with a kubelet and containerd in place of Docker.
# The control plane runs natively, and its API server is all that the guest can reach.
run=$cache/run-kubernetes
SSH_PORT=19022
KUBELET_PORT=19250
API_PORT=19443
API_IN_GUEST=10.0.2.100:443
SPARE_VOLUMES=150

FORWARDS=("127.0.0.1:$SSH_PORT:22" "127.0.0.1:$KUBELET_PORT:$KUBELET_PORT")
# All pods advertise the same port, so the Java clients need an address for each. See ../deployments/kubernetes.ts.
for node in 1 2 3; do FORWARDS+=("127.0.0.1:1909$node:1909$node" "127.0.19.$node:9092:1909$node"); done
network+=",guestfwd=tcp:$API_IN_GUEST-cmd:busybox nc 127.0.0.1 $API_PORT"
drives+=(-drive "file=$cache/node/disk,format=raw,if=virtio,snapshot=on")
kernel+=' systemd.mask=docker.service systemd.mask=docker.socket systemd.mask=containerd.service'

# Like a cluster's DNS, this publishes the ready endpoints of each Service. It ends with the guest.
publish_names() {
  # shellcheck disable=SC2016
  local record='{{index .addresses 0}} {{.hostname}}.{{index $.metadata.labels "kubernetes.io/service-name"}}.{{$.metadata.namespace}}.svc.cluster.local'
  local line="{{.metadata.namespace}}.{{.metadata.generateName}}names{{range .endpoints}}{{if and .hostname .conditions.ready}} $record{{end}}{{end}}{{println}}"
  while runs; do
    "$run/bin/kubectl" get endpointslices --all-namespaces --watch --output "go-template=$line" |
      "$run/bin/ssh" root@guest /mnt/publish-names.sh || sleep 1
  done
}

# Any claim gets one of these volumes. Each is used once.
create_volumes() {
  local number
  "$run/bin/ssh" root@guest "mkdir -p /srv/volumes/spare-{1..$SPARE_VOLUMES}"
  for number in $(seq $SPARE_VOLUMES); do
    echo "---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: spare-$number}, spec: {
  local: {path: /srv/volumes/spare-$number}, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}}}"
  done | "$run/bin/kubectl" create --validate=false --filename - >/dev/null
}

start() {
  local plane=$run/control-plane
  "$control_plane" up "$cache/kubernetes" "$plane" $API_PORT scheduling
  cp "$plane/bin/kubectl" "$run/bin"
  contents "$cache"/{image,kubernetes}/stamp "$here"/{node,../stand-in} | layer node "$cache"/{image/root,kubernetes/bin/kubelet}
  boot true
  tar -C "$plane" -c kubeconfig cert.pem key.pem | "$run/bin/ssh" root@guest "tar -C /run -x &&
    sed -i s/127.0.0.1:$API_PORT/$API_IN_GUEST/ /run/kubeconfig && mount /dev/vdb /mnt && /mnt/start.sh $KUBELET_PORT"
  publish_names >"$run/names.log" 2>&1 </dev/null &
  create_volumes
  "$run/bin/kubectl" wait node/127.0.0.1 --for create --timeout 10m >/dev/null
  "$run/bin/kubectl" wait node/127.0.0.1 --for condition=Ready --timeout 10m >/dev/null
}
