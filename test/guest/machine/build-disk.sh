#!/bin/bash
# build-disk.sh FOLDER DEBIAN_ROOT IMAGE_ROOT writes the guest's disk, its kernel and the SSH keys into FOLDER.
set -euo pipefail
folder=$1 debian=$2 image=$3 root=$1/root
cp -a "$debian" "$root"
cp -R "$(dirname "$0")/etc" "$root"
cp -a "$image" "$root/srv/image"
cp -al "$root"/srv/image/opt/* "$root/opt"
echo guest >"$root/etc/hostname"
echo '127.0.0.1 localhost guest' >"$root/etc/hosts"
: >"$root/etc/resolv.conf"

chroot "$root" useradd --system --user-group --shell /usr/sbin/nologin kafka
chroot "$root" useradd --uid 1500 --create-home --password '*' ops
echo 'ops ALL=(ALL) NOPASSWD: ALL' | install -m 440 /dev/stdin "$root/etc/sudoers.d/ops"
ssh-keygen -q -t ed25519 -N '' -C guest -f "$folder/key"
install -m 644 "$folder/key.pub" "$root/etc/ssh/authorized_keys"
echo "guest $(cat "$root/etc/ssh/ssh_host_ed25519_key.pub")" >"$folder/known_hosts"

chroot "$root" systemctl --quiet enable systemd-networkd
chroot "$root" systemctl --quiet mask timers.target getty.target systemd-networkd-wait-online e2scrub_reap
cp "$root"/boot/vmlinuz-* "$folder/kernel"
cp "$root"/boot/initrd.img-* "$folder/initrd"
mke2fs -q -t ext4 -d "$root" "$folder/disk" 8G
rm -rf "$root"
