#!/bin/bash
# A box is a test host: network, mount, PID, cgroup, IPC and UTS namespaces of its own, and no route out. Its cgroups lie below
# the caller's. Global sysctls and /sys are read-only in it; /etc, /run, /opt, /var/lib and /var/log are its own. Needs root and cgroup v1.
#   box.sh start DIR | in DIR COMMAND... | spawn DIR COMMAND... | stop DIR (a power cut: files stay) | link DIR HUB_DIR N
set -eu
verb=$1 dir=$(realpath -m "$2") name=$(basename "$2")
shift 2
join() { while read -r group; do echo $$ >"$group/cgroup.procs"; done <"$dir/cgroups"; }
case $verb in
start)
    mkdir -p "$dir"/{etc,etc.work,opt,var/lib,var/log,home,source}
    while IFS=: read -r _ kind path; do
        kind=${kind#name=}
        group=/sys/fs/cgroup/${kind:-unified}${path%/}/box-$name-$$
        mkdir "$group" && echo "$group"
        [ "$kind" != cpu ] || echo 3072 >"$group/cpu.shares"  # by default, all of its programs together weigh as one thread
        [ "$kind" != cpuset ] || for file in cpus mems; do cat "$group/../cpuset.$file" >"$group/cpuset.$file"; done
    done </proc/self/cgroup >"$dir/cgroups"
    join
    setsid -f unshare --net --mount --pid --cgroup --ipc --uts --fork "$0" init "$dir" </dev/null >"$dir/init.log" 2>&1
    for _ in $(seq 200); do [ ! -s "$dir/pid" ] || exit 0; sleep .1; done
    cat "$dir/init.log" >&2; exit 1 ;;
init)
    read -r pid _ </proc/self/stat
    # This namespace's copies would keep the mounts of other tests alive.
    awk '$3 ~ /^fuse(\.|$)/ || $1 ~ /^\/dev\/loop/ {print $2}' /proc/mounts | xargs -r umount -lci || true
    groups=$(grep -E '^\S+ /sys/fs/cgroup/' /proc/mounts)
    mount -t proc proc /proc
    mount --bind /proc/sys/net /proc/sys/net; mount --rbind /proc/sys /proc/sys; mount -o remount,bind,ro /proc/sys
    umount -l /sys; mount -t sysfs sysfs /sys; mount -o remount,bind,ro /sys; mount -t tmpfs tmpfs /sys/fs/cgroup
    while read -r _ at type options _; do mkdir "$at"; mount -t "$type" -o "$options" cgroup "$at"; done <<<"$groups"
    mount --bind "${SOURCE:-$dir/source}" "$dir/source"
    mount -t tmpfs tmpfs /run
    mount -t overlay -o "lowerdir=/etc,upperdir=$dir/etc,workdir=$dir/etc.work" overlay /etc
    for own in opt var/lib var/log; do mount --bind "$dir/$own" "/$own"; done
    # The checkout may lie in one of these.
    [ -d "${SOURCE:-/}" ] || mount --mkdir --bind "$dir/source" "$SOURCE"
    mount --make-rshared /
    hostname "$name"; ip link set lo up; echo 1 >/proc/sys/net/ipv4/ip_forward
    rm -f /etc/{hosts,resolv.conf}; echo "127.0.0.1 localhost $name" >/etc/hosts; echo nameserver 127.0.0.1 >/etc/resolv.conf
    echo "$pid" >"$dir/pid"
    sleep "${BOX_SECONDS:-7200}" & wait ;;
in)
    join
    exec nsenter -t "$(cat "$dir/pid")" -n -m -p -C -i -u env -i -C "$PWD" PATH="$PATH" HOME="$dir/home" "$@" ;;
spawn) "$0" in "$dir" setsid -f "$@" </dev/null >>"$dir/var/log/${LOG:-${1##*/}}.log" 2>&1 ;;
link) # The box becomes 10.23.0.N on the bridge br0 of the hub.
    # Its hardware address outlasts a reboot, as a server's does. Otherwise its neighbours would send to the old one until their ARP entries expire.
    printf -v address 02:00:00:23:00:%02x "$2"
    nsenter -t "$(cat "$1/pid")" -n ip link add "v$2-$$" up master br0 type veth peer eth0 address "$address" netns "$(cat "$dir/pid")"
    "$0" in "$dir" sh -ec "ip addr add 10.23.0.$2/24 dev eth0; ip link set eth0 up; ip route add default via 10.23.0.254" ;;
stop)
    [ -f "$dir/cgroups" ] || exit 0
    if [ -s "$dir/pid" ] && grep -qsF "$dir" "/proc/$(cat "$dir/pid")/cmdline"; then kill -9 "$(cat "$dir/pid")"; fi
    while read -r group; do
        for _ in $(seq 100); do [ -d "$group" ] || break; find "$group" -depth -type d -delete 2>/dev/null || sleep .2; done
    done <"$dir/cgroups"
    rm -f "$dir"/{pid,cgroups} ;;
esac
