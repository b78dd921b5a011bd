#!/bin/bash
# prepare.sh TOOLS PART...: makes what the engines need, once, from packages. No image is pulled.
#   kubernetes, grpcurl  programs     base, maven  stand-ins for the images of the Dockerfile     bookworm  the root file system of a server
set -eu
mkdir -p "$1"
cd "$1"
exec 9>lock
flock 9
debian() {
    rm -rf "new-$1"
    unshare -m mmdebstrap --quiet "--variant=$3" "--include=$4" "$2" "new-$1"
    mv "new-$1" "$1"
}
for part in "${@:2}"; do
    case $part in
    kubernetes) [ -x conda/bin/kubelet ] || micromamba create -qy -p "$PWD/conda" -c conda-forge kubernetes-{server,node,client}=1.34 \
        kubernetes-helm=4.2.0 etcd 'docker-compose<3' ;;
    grpcurl) [ -x grpcurl/bin/grpcurl ] || micromamba create -qy -p "$PWD/grpcurl" -c conda-forge grpcurl ;;
    base) [ -s jre-25.tar ] || debian jre-25.tar trixie essential openjdk-25-jre-headless,curl ;;
    maven) [ -s jdk-25.tar ] || debian jdk-25.tar trixie essential openjdk-25-jdk-headless ;;
    bookworm) [ -d bookworm ] || debian bookworm bookworm apt systemd-sysv,systemd-container,dbus,default-jre-headless,adduser,curl,procps,iproute2 ;;
    esac
done
