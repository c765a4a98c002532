#!/bin/bash
# A Kubernetes control plane that runs natively, and listens on loopback only. It has no kubelet, so it changes nothing here.
#   control-plane.sh up PROGRAMS FOLDER PORT [scheduling]   installs what PROGRAMS lacks, and starts it with no objects
#   control-plane.sh down FOLDER                            stops it
#   control-plane.sh runs FOLDER                            succeeds if it runs
# The API server takes PORT, and etcd the next two. With "scheduling", pods get a node and claims a volume.
# FOLDER/bin then has a `kubectl` that reaches this API server, and nothing else.
set -euo pipefail

runs() {
  [ -f "$folder/$1.pid" ] && grep -qsF "$folder/" "/proc/$(cat "$folder/$1.pid")/cmdline"
}

down() {
  local program
  for program in kube-scheduler kube-controller-manager kube-apiserver etcd; do
    if runs $program; then kill -KILL "$(cat "$folder/$program.pid")"; fi
    while runs $program; do sleep 0.1; done
  done
}

install_programs() {
  local packages=(kubernetes-server=1.34 kubernetes-client=1.34 etcd)
  if [ "$(cat "$programs/stamp" 2>/dev/null)" = "${packages[*]}" ]; then return; fi
  command -v micromamba >/dev/null || { echo 'The Kubernetes tests need micromamba, which is not installed.' >&2 && exit 1; }
  micromamba create --yes --quiet --prefix "$programs" --override-channels --channel conda-forge "${packages[@]}"
  echo "${packages[*]}" >"$programs/stamp"
}

write_files() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >tokens.csv
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -days 365 \
    -subj /CN=test-bed -addext subjectAltName=IP:127.0.0.1 2>openssl.log
  cat >kubeconfig <<END
apiVersion: v1
kind: Config
current-context: test-bed
contexts: [{name: test-bed, context: {cluster: test-bed, user: admin}}]
users: [{name: admin, user: {token: "$token"}}]
clusters:
- name: test-bed
  cluster: {server: "https://127.0.0.1:$port", tls-server-name: 127.0.0.1, certificate-authority-data: $(base64 -w0 cert.pem)}
END
  cat >audit.yaml <<END
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [ResponseStarted, ResponseComplete]
rules: [{level: Metadata, userGroups: ["system:serviceaccounts"]}]
END
  printf '#!/bin/bash\nKUBECONFIG=%q KUBECACHEDIR=%q exec %q "$@"\n' "$folder"/{kubeconfig,cache} "$programs/bin/kubectl" >bin/kubectl
  chmod +x bin/kubectl
}

start() {
  GOGC=300 setsid "$programs/bin/$1" "${@:2}" >"$1.log" 2>&1 </dev/null &
  echo $! >"$1.pid"
}

until_found() {
  SECONDS=0
  until bin/kubectl get --raw "$1" >/dev/null 2>&1; do
    if [ $SECONDS -gt 180 ]; then echo "The control plane did not start. Its logs are in $folder." >&2 && exit 1; fi
    sleep 1
  done
}

start_all() {
  local etcd=http://127.0.0.1:$((port + 1)) peer=http://127.0.0.1:$((port + 2))
  local client=(--kubeconfig "$folder/kubeconfig" --secure-port 0 --leader-elect=false)
  local controllers=statefulset,deployment,replicaset,garbagecollector,serviceaccount,namespace,pvc-protection,pv-protection
  start etcd --data-dir "$folder/etcd" --listen-client-urls "$etcd" --advertise-client-urls "$etcd" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "default=$peer"
  # The guest's node is called 127.0.0.1, where QEMU forwards the kubelet's port. Its IP address means nothing here.
  start kube-apiserver --etcd-servers "$etcd" --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port "$port" \
    --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/16 --kubelet-preferred-address-types Hostname \
    --tls-cert-file "$folder/cert.pem" --tls-private-key-file key.pem --cert-dir . --kubelet-timeout 60s \
    --token-auth-file tokens.csv --authorization-mode RBAC --audit-policy-file audit.yaml --audit-log-path audit.log \
    --service-account-key-file cert.pem --service-account-signing-key-file key.pem --service-account-issuer test-bed \
    --disable-admission-plugins TaintNodesByCondition --enable-priority-and-fairness=false
  until_found /readyz
  # The garbage collector takes half a minute to notice a kind that is defined after its start.
  bin/kubectl create --validate=false --filename "$here/strimzi-kinds.yaml" >/dev/null
  until_found /apis/core.strimzi.io/v1/strimzipodsets
  if [ "$mode" = scheduling ]; then
    controllers+=,persistentvolume-binder,root-ca-cert-publisher,endpointslice
    start kube-scheduler "${client[@]}"
  fi
  start kube-controller-manager "${client[@]}" --controllers "$controllers" --kube-api-qps 200 --kube-api-burst 400
  until_found /api/v1/namespaces/default/serviceaccounts/default
}

here=$(cd "$(dirname "$0")" && pwd)
case $1 in
runs) folder=$2 && runs kube-apiserver ;;
down) folder=$2 && down ;;
up)
  programs=$2 folder=$3 port=$4 mode=${5-}
  install_programs
  down
  rm -rf "$folder"
  umask 077
  mkdir -p "$folder/bin"
  cd "$folder"
  write_files
  trap down EXIT
  start_all
  trap - EXIT
  ;;
esac
