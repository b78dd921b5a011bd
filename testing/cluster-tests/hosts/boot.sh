#!/usr/bin/env bash
# Process 1 of a host, in namespaces of its own. The host has the programs of this machine, and keeps its changes to itself.
# $1: the directory of all hosts, $2: the name of this one, $3: a JDK. Ends with its standard input, and all its processes end with it.
set -euo pipefail
if [ $$ != 1 ] || [ ! -L /lib ]; then
    echo "needs new namespaces, and a system whose /lib is in /usr" >&2
    exit 1
fi
here=$(dirname "${BASH_SOURCE[0]}")

mount -t tmpfs -o mode=755 none /run
mkdir -p /run/hosts /run/systemd/system
mount --bind "$1" /run/hosts
cp "$here"/{metroon,scp,systemctl,load.py,add-java.sh} /run
for tree in etc usr var; do
    mkdir -p /run/$tree/{changes,work}
    mount -t overlay -o "lowerdir=/$tree,upperdir=/run/$tree/changes,workdir=/run/$tree/work" none /$tree
done
/run/add-java.sh / "$3"
mount --bind "/run/hosts/$2" /root
mount -t tmpfs none /tmp
# Without lists of packages, apt starts faster.
mount -t tmpfs none /var/lib/apt/lists
install /run/{scp,systemctl,load.py} /usr/bin
install /run/metroon /usr/local/sbin
rm -f /usr/sbin/policy-rc.d
hostname "$2"
ip link set lo up
echo booted
read -r _
