#!/bin/sh
# add-java.sh ROOT JDK: installs a JDK in a Debian 12, which has no Java 25, as its vendor's package would. "java" stays Debian's.
# ROOT must be the root of a test host, with mounts of its own.
set -eu
mount --mkdir --bind -o ro "$2" "$1/usr/lib/jvm/tested"
! grep -qx 'Package: tested-jdk' "$1/var/lib/dpkg/status" || exit 0
: >"$1/var/lib/dpkg/info/tested-jdk.list"
cat >>"$1/var/lib/dpkg/status" <<END
Package: tested-jdk
Status: install ok installed
Maintainer: none
Architecture: all
Version: 1
Provides: java25-runtime-headless
Description: the JDK that runs the tests

END
