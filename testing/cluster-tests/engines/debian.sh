#!/bin/bash
# SERVERS (3) booted Debian 12 servers, files-N.example.org, under systemd-nspawn in boxes. DIR/share is /share on each.
#   debian.sh up DIR | down DIR | boot DIR N | on DIR N COMMAND...        TOOLS  of prepare.sh     JDK  their Java
# shellcheck disable=SC2016 # expanded in the box
set -eu
here=$(dirname "$(realpath "$0")") dir=$(realpath -m "$2"); box=$here/box.sh root=$TOOLS/bookworm
case $1 in
up)
    mkdir -p "$dir/share"
    # Without a hardware address of its own, the bridge would take that of a port, and change it when that server reboots.
    "$box" start "$dir/hub"; "$box" in "$dir/hub" sh -ec 'ip link add br0 address 02:00:00:00:23:01 up type bridge; ip addr add 10.23.0.254/24 dev br0'
    for n in $(seq "${SERVERS:-3}"); do
        mkdir -p "$dir/files-$n"; cp -a "$root" "$dir/files-$n/root"
        (cd "$dir/files-$n/root/etc"; echo "files-$n" >hostname; echo nameserver 127.0.0.1 >resolv.conf
         rm -f systemd/system/timers.target.wants/*
         { echo 127.0.0.1 localhost; for m in 1 2 3 4; do echo "10.23.0.$m files-$m.example.org files-$m"; done; } >hosts)
        "$0" boot "$dir" "$n"
    done ;;
boot)
    one=$dir/files-$3
    "$box" stop "$one"; "$box" start "$one"; "$box" link "$one" "$dir/hub" "$3"
    "$box" in "$one" "$here/../hosts/add-java.sh" "$one/root" "$JDK"
    LOG=console "$box" spawn "$one" env LD_LIBRARY_PATH="$(echo "$root"/usr/lib/*/systemd)" "$root/usr/bin/systemd-nspawn" -b -D "$one/root" \
        -M "files-$3" --register=no --keep-unit --resolv-conf=off --link-journal=no --console=read-only --capability CAP_NET_ADMIN --bind /dev/fuse --bind "$dir/share:/share"
    for _ in $(seq 120); do "$0" on "$dir" "$3" systemctl is-system-running 2>&1 | grep -E '^(running|degraded)' && exit; sleep 1; done; exit 1 ;;
on) "$box" in "$dir/files-$3" sh -c 'pid=$(pgrep -ox systemd) && exec nsenter -t "$pid" -m -p -u -i -C env -i -C /root HOME=/root PATH=/usr/sbin:/usr/bin "$@"' sh "${@:4}" ;;
down) for one in "$dir"/{files-[0-9],hub}; do "$box" stop "$one"; done ;;
esac
