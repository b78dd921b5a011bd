#!/bin/bash
# The scenes of docs/operations/install.md. Each expects what those above it have left.
#   DEB, OLD_DEB  the packages of this and of the last release
BUCKET_HOST=10.23.0.254
# shellcheck source=testing/cluster-tests/recipes/lib.sh
. "$(dirname "$0")/lib.sh"
url=https://files-1.example.org:8420
all=$url,https://files-2.example.org:8420,https://files-3.example.org:8420
top='Install on Debian'

disk() { echo "$DIR/files-$1/root$2"; }
explain() { for n in 1 2 3 4; do on $n 'journalctl -u metroon -n 20 --no-pager'; done; }

# on N COMMANDS. What they send with scp arrives when they end.
on() {
    "$engines/debian.sh" on "$DIR" "$1" bash -exc "scp() { cp -r \"\$2\" \"/share/\$3\"; }; [ ! -e login ] || . ./login
$2" </dev/null || return
    local sent
    for sent in "$DIR"/share/root@*; do
        [[ ! $sent =~ @files-(.).*:(.*) ]] || mv -T "$sent" "$(disk "${BASH_REMATCH[1]}" "/root/${BASH_REMATCH[2]}")"
    done
}

page() { on "$1" "$(block install "${@:2}" | sed "s/PASSWORD/$(cat password)/")"; }
on_each() { for n in 1 2 3; do page $n "$@"; done; }
lose_disk() { on "$1" 'systemctl stop metroon; find /var/lib/metroon -mindepth 1 -delete'; }

package() {
    cp "$2" "$(disk "$1" /root/metroon_0_all.deb)"
    page "$1" "$top"
    on "$1" "echo METROON_JAVA_OPTS=$JVM $FAST_LOGIN >>/etc/default/metroon"
}

installation() {
    : >password
    grep files- "$(disk 1 /etc/hosts)" | there tee -a /etc/hosts
    package 1 "$DEB"
    for n in 2 3; do
        # Saves each the training runs for the class data archives.
        install -D -m 644 -t "$(disk $n /usr/share/metroon)" "$(disk 1 /usr/share/metroon)"/*.classes
        package $n "$DEB"
    done
    on 1 '! runuser -u nobody -- test -r /etc/default/metroon'
    page 1 "$top" 2
    on_each "$top" 3
    page 1 "$top" 4 >said
    sed 's/.* //' said >password
}

first_commands() {
    page 2 "$top" 5
    for n in 1 2 3; do block install "$top" 5 | sed -n "s/PASSWORD/$(cat password)/; /^export/p" >"$(disk $n /root/login)"; done
    cp "$(disk 1 /etc/metroon/ca.crt)" .
    log_in $url "$(cat password)"
    says hello on 3 'cd /; runuser -u nobody -- metroon ls /'
    says hello on 3 'cd /; unset METROON_ENDPOINTS METROON_CA; runuser -u nobody -- metroon ls /'
    on 3 "grep -q node.jsa /proc/\$(systemctl show -P MainPID metroon)/maps"
    page 1 Configure
}

routine() {
    page 1 'Renew certificates'
    on_each 'Renew certificates' 2
    lose_disk 3
    on 3 'runuser -u metroon -- metroon node init; systemctl start metroon'
    within 60 says 'only an operator' ask https://files-3.example.org:8420/v1/fs
    on 3 'systemctl stop metroon'
    refused 'systemctl status' on 3 'unset METROON_ENDPOINTS; metroon status'
    page 3 'Replace a server or its disk'
    within 120 has_voters $url 3
    on 2 'systemctl stop metroon; cd /var/lib; cp -a metroon copy; rm -r metroon; mv copy metroon'
    on 2 "$(block install 'Move a server' | sed 's/-- metroon/-- timeout --preserve-status -s INT 40 metroon/')"
    within 120 has_voters $url 3
    start_bucket
    on_each 'Back up to a bucket'
}

# A disk that is mounted while the service runs must reach it through its sandbox.
disks() {
    large_file $url before-disks
    on 1 'mount --mkdir -t tmpfs -o size=2g disk /srv/metroon/1; chown metroon /srv/metroon/1
        echo "content: {directories: [/srv/metroon/1]}" >>/etc/metroon/node.yaml'
    within 120 has_disks $url 1 /srv/metroon/1
    on 1 'systemctl restart metroon'
    within 120 has_disks $url 1 /srv/metroon/1
    on 1 'sed -i /^content:/s,/srv/metroon/1,/var/lib/metroon/content, /etc/metroon/node.yaml'
    within 120 has_disks $url 1 /var/lib/metroon
    says 'Result: sound' on 1 'umount /srv/metroon/1; sed -i /^content:/d /etc/metroon/node.yaml; metroon fsck --read'
}

ordinary_week() {
    writing $all 20 routine
    archived $url
}

# It begins with the last release, so that there is something to upgrade.
fourth_server() {
    package 4 "$OLD_DEB"
    cp "$DEB" "$(disk 4 /root/metroon_0_all.deb)"
    page 4 'Upgrade and uninstall'
    page 1 'Add a server'
    page 4 'Add a server' 2
    within 120 has_voters $url 4
    on 4 "before=\$(systemctl show -P MainPID metroon); dpkg -i metroon_0_all.deb; test ! -e /proc/\$before
        grep -qe $JVM /proc/\$(systemctl show -P MainPID metroon)/cmdline"
    within 120 has_voters $url 4
    page 2 'Remove a server'
    on 4 'apt purge -y metroon; test -e /var/lib/metroon/meta.a; test ! -e /usr/share/metroon; test ! -e /etc/default/metroon'
}

disasters() {
    on 1 'metroon backup /share/backup'
    lose_disk 2
    lose_disk 3
    refused 'nothing was changed' page 1 'Continue after a lost quorum'
    page 1 'Continue after a lost quorum' 2
    # A service that needs a mount saves its state at a shutdown, while this node is the only one.
    on 1 "mkdir /mnt/m; metroon token create >/etc/metroon/token
        echo metroon:/ /mnt/m metroon _netdev,endpoint=$url,ca=/etc/metroon/ca.crt,token-file=/etc/metroon/token 0 0 >>/etc/fstab
        systemctl daemon-reload; systemd-run -p RequiresMountsFor=/mnt/m -p 'ExecStop=/bin/sh -c \"sleep 5; echo saved >/mnt/m/state\"' sleep infinity
        systemctl poweroff"
    within 120 grep -q 'has been shut down' "$DIR/files-1/var/log/console.log"
    "$engines/debian.sh" boot "$DIR" 1
    says hello on 2 'metroon ls /'
    # An upgrade hands the mount over, a crash doesn't end it, and its processes stay in its unit.
    # shellcheck disable=SC2016 # expanded on the server
    on 1 'exec 7</mnt/m/state; pid=$(echo /root/.metroon/mounts/m-*/pid); old=$(cat $pid)
        dpkg -i metroon_0_all.deb; test $(cat $pid) != $old
        grep -q mnt-m.mount /proc/$(cat $pid)/cgroup; kill -9 $(cat $pid)
        mkdir /mnt/m/after; grep saved <&7'
    on 1 'grep saved /mnt/m/state; systemctl stop mnt-m.mount'
    for n in 2 3; do
        page $n 'Continue after a lost quorum' 3
        within 120 has_voters $url $n
    done
    all_there $all

    page 1 'Restore a backup'
    for n in 1 2 3; do on $n 'install -o metroon -m 600 /share/backup /var/tmp/metroon.backup'; done
    on_each 'Restore a backup' 2
    on 1 'cmp /var/lib/metroon/secret /var/lib/metroon.old/secret'
    cp "$(disk 1 /etc/metroon/ca.crt)" .
    within 120 has_voters $url 3
    all_there $all
}

play "$1"
