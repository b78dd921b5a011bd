#!/bin/sh
# Makes a Debian package: deb.sh [DISTRIBUTION]. Without an unpacked distribution it builds one first. Needs dpkg-deb.
# The package is in target/ and depends only on the distribution.
set -eu
umask 022

here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)
if [ $# -eq 0 ]; then
    mvn -B -q -ntp -f "$here/../../pom.xml" -Pquick -pl deploy/distribution -am package >&2
    set -- "$here/target/metroon"
fi
[ -d "$1/lib" ] || {
    echo "$1 is not an unpacked distribution" >&2
    exit 1
}

for node in "$1"/lib/metroon-node-*.jar; do :; done
version=$(basename "$node" .jar | sed 's/^metroon-node-//; s/-SNAPSHOT$/~snapshot/')
mkdir -p "$here/target"
root=$(mktemp -d "$here/target/deb-XXXXXX")
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"

file() {
    install -D -m "$1" "$2" "$root/$3"
}

for part in lib conf monitoring; do
    (cd "$1" && find "$part" -type f) | while IFS= read -r name; do
        file 644 "$1/$name" "usr/share/metroon/$name"
    done
done
file 755 "$1/bin/metroon" usr/share/metroon/bin/metroon
file 755 "$here/mount.metroon" usr/share/metroon/bin/mount.metroon
file 755 "$here/umount.fuse.metroon" usr/share/metroon/bin/umount.fuse.metroon
mkdir -p "$root/usr/bin" "$root/usr/sbin"
ln -s ../share/metroon/bin/mount.metroon "$root/usr/sbin/mount.metroon"
ln -s ../share/metroon/bin/umount.fuse.metroon "$root/usr/sbin/umount.fuse.metroon"
ln -s ../share/metroon/bin/metroon "$root/usr/bin/metroon"
# The package has no file in /etc: an upgrade would stop to ask whether a sample shall replace the settings of the node.
mkdir -p "$root/etc/metroon"
file 644 "$here/debian/default" usr/share/metroon/conf/default
file 644 "$here/debian/metroon.service" lib/systemd/system/metroon.service
file 644 "$here/debian/copyright" usr/share/doc/metroon/copyright
printf 'metroon (%s) unstable; urgency=medium\n\n  * See CHANGELOG.md in the sources.\n\n -- %s  %s\n' "$version" \
    "$(sed -n 's/^Maintainer: //p' "$here/debian/control")" "Thu, 01 Jan 2026 00:00:00 +0000" |
    gzip -9n >"$root/usr/share/doc/metroon/changelog.gz"

for script in postinst prerm postrm; do
    file 755 "$here/debian/$script" "DEBIAN/$script"
done
# Class data archives fit only the JVM that made them.
printf 'interest-noawait /usr/lib/jvm\n' >"$root/DEBIAN/triggers"
size=$(du -sk --apparent-size "$root" | cut -f1)
sed "s/@VERSION@/$version/; s/@SIZE@/$size/" "$here/debian/control" >"$root/DEBIAN/control"
(cd "$root" && find usr lib -type f -exec md5sum {} + | LC_ALL=C sort -k2) >"$root/DEBIAN/md5sums"

# The time of all files, as in the jars.
SOURCE_DATE_EPOCH=1767225600
export SOURCE_DATE_EPOCH
find "$root" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
# The jars are compressed already.
dpkg-deb --root-owner-group -Zgzip -z1 --build "$root" "$here/target/metroon_${version}_all.deb"
