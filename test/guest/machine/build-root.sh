#!/bin/bash
# build-root.sh FOLDER installs Debian into FOLDER/root, from the mirror that apt uses. It starts no service.
set -euo pipefail
folder=$1
# shellcheck source=/dev/null
release=$(. /etc/os-release && echo "$VERSION_CODENAME")
# shellcheck disable=SC2016
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $release" | grep debian | sed -n 1p)
packages=systemd,systemd-sysv,udev,dbus,linux-image-cloud-amd64,kmod,procps,iproute2,openssh-server,sudo,busybox
packages+=,docker.io,containerd,iptables

# The mounts of debootstrap end with their namespace, so that deleting a half-built root cannot reach through them.
unshare --mount debootstrap --variant=minbase --include="$packages" "$release" "$folder/root" "$mirror"
rm -f "$folder"/root/var/cache/apt/archives/*.deb
