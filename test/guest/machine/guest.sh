#!/bin/bash
# A QEMU guest with systemd, sshd and Docker. It has no route out, and only loopback reaches it.
#   guest.sh up FOLDER JARS   builds what is missing in FOLDER, and boots the guest unless it runs
#   guest.sh down FOLDER      stops the guest, which discards all its changes
#   guest.sh runs FOLDER      succeeds if it runs
# FOLDER/run/bin then has an `ssh` and a `docker` that reach the guest, and nothing else.
# With GUEST_MACHINE=kubernetes, these commands concern a second guest, which kubernetes.sh describes.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=$(realpath -m "$2")
run=$cache/run
control_plane=$here/../kubernetes/control-plane.sh

SSH_PORT=18022
DOCKER_PORT=18375
# ADDRESS:OUTSIDE:INSIDE. Kafka's ports are those of ../nodes.ts, and the same on both sides because the nodes advertise them.
FORWARDS=("127.0.0.1:$SSH_PORT:22" "127.0.0.1:$DOCKER_PORT:2375")
for port in 1809{1,2,3} 1819{1,2,3}; do FORWARDS+=("127.0.0.1:$port:$port"); done
network=user,model=virtio-net-pci,restrict=on,ipv6=off
drives=(-drive "file=$cache/disk/disk,format=raw,if=virtio,snapshot=on")
# Vector instructions, mitigations and every clock but the TSC are expensive to emulate.
kernel='root=/dev/vda rw console=ttyS0 quiet net.ifnames=0 apparmor=0 audit=0 mitigations=off tsc=reliable nowatchdog init_on_alloc=0 norandmaps'

runs() {
  [ -f "$run/pid" ] && grep -qsF "$run/pid" "/proc/$(cat "$run/pid")/cmdline"
}

contents() {
  find "$@" -type f -print0 | LC_ALL=C sort -z | xargs -0 cat
}

# layer NAME ARGUMENT...: runs build-NAME.sh if that script or the standard input has changed since its last success.
layer() {
  local name=$1 stamp
  shift
  stamp=$(cat "$here/build-$name.sh" - | sha256sum)
  if [ "$(cat "$cache/$name/stamp" 2>/dev/null)" = "$stamp" ]; then return; fi
  echo "Building the guest's $name. The log is $cache/$name.log."
  rm -rf --one-file-system "${cache:?}/$name"
  mkdir -p "$cache/$name"
  "$here/build-$name.sh" "$cache/$name" "$@" >"$cache/$name.log" 2>&1 || { tail -n 20 "$cache/$name.log" >&2 && exit 1; }
  echo "$stamp" >"$cache/$name/stamp"
}

build() {
  local program
  for program in qemu-system-x86_64 debootstrap mke2fs busybox objcopy jlink micromamba ssh; do
    command -v "$program" >/dev/null || { echo "The guest needs $program, which is not installed." >&2 && exit 1; }
  done
  layer root </etc/os-release
  layer clients </dev/null
  { ls "$1" && contents "$here/../image" "$here/archive-classes.sh"; } | layer image "$1"
  contents "$cache"/{root,image}/stamp "$here/etc" | layer disk "$cache"/{root,image}/root
}

write_ssh_client() {
  mkdir -p "$run/bin"
  cat >"$run/ssh_config" <<END
HostName 127.0.0.1
Port $SSH_PORT
User ops
IdentityFile "$cache/disk/key"
IdentitiesOnly yes
HostKeyAlias guest
UserKnownHostsFile "$cache/disk/known_hosts"
BatchMode yes
ConnectTimeout 30
ControlMaster auto
ControlPath "$run/ssh-%r"
ControlPersist yes
END
  printf '#!/bin/bash\nexec %q -F %q "$@"\n' "$(command -pv ssh)" "$run/ssh_config" >"$run/bin/ssh"
  chmod +x "$run/bin/ssh"
}

write_docker_client() {
  mkdir -p "$run/docker/cli-plugins"
  ln -s "$(find "$cache/clients/env" -type f -name docker-compose -print -quit)" "$run/docker/cli-plugins"
  printf '#!/bin/bash\nDOCKER_CONTEXT= DOCKER_CONFIG=%q DOCKER_HOST=%q exec %q "$@"\n' \
    "$run/docker" "tcp://127.0.0.1:$DOCKER_PORT" "$cache/clients/env/bin/docker" >"$run/bin/docker"
  chmod +x "$run/bin/docker"
}

# boot COMMAND...: boots the guest, and waits until the command succeeds in it.
boot() {
  local forward
  for forward in "${FORWARDS[@]}"; do network+=",hostfwd=tcp:${forward%:*}-10.0.2.15:${forward##*:}"; done
  qemu-system-x86_64 -accel tcg,thread=multi -cpu qemu64 -smp 2 -m 5G -nodefaults -display none -nic "$network" \
    -device virtio-rng-pci "${drives[@]}" \
    -kernel "$cache/disk/kernel" -initrd "$cache/disk/initrd" -append "$kernel" \
    -serial "file:$run/console.log" -pidfile "$run/pid" -daemonize
  SECONDS=0
  until "$run/bin/ssh" -o ConnectTimeout=10 root@guest "$@" >/dev/null 2>&1; do
    if ! runs || [ $SECONDS -gt 600 ]; then echo "The guest did not boot. See $run/console.log." >&2 && exit 1; fi
    sleep 1
  done
}

start() {
  write_docker_client
  boot systemctl start docker
  "$run/bin/ssh" root@guest "tar -C /srv/image -c . | docker import -c 'USER appuser' -c 'ENV PATH=/opt/java/bin:/bin' \
    -c 'VOLUME /etc/kafka/secrets /var/lib/kafka/data /mnt/shared/config' -c 'CMD [\"/etc/kafka/docker/run\"]' - guest/kafka" >/dev/null
}

down() {
  if runs; then kill "$(cat "$run/pid")"; fi
  while runs; do sleep 0.2; done
  "$control_plane" down "$run/control-plane"
}

# shellcheck source=test/guest/machine/kubernetes.sh
if [ "${GUEST_MACHINE-}" = kubernetes ]; then . "$here/kubernetes.sh"; fi

case $1 in
runs) runs ;;
down) down ;;
up)
  if ! runs; then
    build "$3"
    down
    rm -rf "$run"
    write_ssh_client
    trap down EXIT
    start
    trap - EXIT
  fi
  echo "The guest runs as process $(cat "$run/pid"). The commands that reach it are in $run/bin."
  ;;
esac
