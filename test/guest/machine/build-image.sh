#!/bin/bash
# build-image.sh FOLDER JARS makes FOLDER/root, laid out like the image apache/kafka, from this machine's Java and busybox.
set -euo pipefail
root=$1/root jars=$2 here=$(dirname "$0")
mkdir -p "$root"/{bin,usr,dev,proc,tmp,opt/kafka/{config,logs},etc/kafka/secrets,mnt/shared/config,var/lib/kafka/data}
cp -R "$here/../image/." "$root"
cp -R "$jars" "$root/opt/kafka/libs"
cp "$(command -v busybox)" "$root/bin"
for tool in $(busybox --list | grep -vx busybox); do ln -s busybox "$root/bin/$tool"; done
ln -s ../bin "$root/usr/bin"
jlink --no-header-files --no-man-pages --strip-native-debug-symbols=exclude-debuginfo-files --output "$root/opt/java" \
  --add-modules java.desktop,java.naming,java.sql,java.management.rmi,jdk.management,jdk.security.auth,jdk.unsupported
ldd "$root"/bin/busybox "$root"/opt/java/{bin/java,lib/server/libjvm.so,lib/libzip.so} | grep -oE '\s/(usr/)?lib\S+' | sort -u |
  xargs cp --dereference --parents --target-directory "$root"

printf '%s\n' root:x:0:0::/:/bin/sh appuser:x:1000:1000::/:/bin/sh >"$root/etc/passwd"
printf '%s\n' root:x:0: appuser:x:1000: >"$root/etc/group"
echo '127.0.0.1 localhost' >"$root/etc/hosts"
echo 'Configuration: {Loggers: {Root: {level: INFO}}}' | tee "$root"/etc/kafka/docker/{,tools-}log4j2.yaml >/dev/null
cp -a /dev/{null,random,urandom} "$root/dev"
timeout -s KILL 300 unshare --mount --net --uts --pid --kill-child chroot "$root" /bin/env -i PATH=/bin sh -c "$(cat "$here/archive-classes.sh")"

chmod 1777 "$root/tmp"
chown -R 1000:1000 "$root"/{opt/kafka,mnt/shared/config}
chown -R 1000:0 "$root"/{var/lib,etc}/kafka
chmod -R ug+w "$root"/{var/lib,etc}/kafka
