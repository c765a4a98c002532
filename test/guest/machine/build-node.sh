#!/bin/bash
# build-node.sh FOLDER IMAGE_ROOT KUBELET writes FOLDER/disk, which has what makes the guest a Kubernetes node.
set -euo pipefail
folder=$1 image=$2 here=$(dirname "$0")
cd "$folder"
cp -R "$here/node" root
cp "$3" root/kubelet
ln -s pod-network.sh root/cni/loopback

# The packages are only unpacked for the guest. Under emulation, crun starts a container much faster than runc.
apt-get download crun libyajl2 dnsmasq-base libnftables1 libjansson4
for package in *.deb; do dpkg-deb --extract "$package" root; done

# add_image NAME COMMAND adds the folder `files` to the archive, and prints its entry in the manifest.
add_image() {
  tar -C files --numeric-owner -cf "images/$1.tar" .
  cat >"images/$1.json" <<END
{"architecture": "amd64", "os": "linux", "config": {"User": "1000", "Env": ["PATH=/opt/java/bin:/bin"], "Cmd": $2},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <"images/$1.tar" | cut -d ' ' -f 1)"]}}
END
  echo "{\"Config\": \"$1.json\", \"RepoTags\": [\"guest/$1:latest\", \"guest/$1:1\"], \"Layers\": [\"$1.tar\"]}"
}

# Importing Java and the jars would take minutes, so node/container.json mounts them into every container.
mkdir images
cp -a "$image" files
rm -r files/opt/java/* files/opt/kafka/libs/*
: >files/opt/kafka/classes.jsa
pause=$(add_image pause '["sleep", "infinity"]')
kafka=$(add_image kafka '["/etc/kafka/docker/run"]')
cp "$(command -v flock)" files/bin
cp "$here/../stand-in/run-in-pod.sh" files/etc/kafka/docker/run
cp "$here/../stand-in/server.sh" files/opt/kafka/bin/kafka-server-start.sh
echo "[$pause, $kafka, $(add_image stand-in '["/etc/kafka/docker/run"]')]" >images/manifest.json
(cd images && tar -cf ../root/images.tar -- *)

mke2fs -q -t ext4 -d root disk 256M
rm -rf root files images ./*.deb
