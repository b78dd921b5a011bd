# shellcheck shell=bash
# Installs the programs that the tests with the tag "full" need. Source it at the top of the checkout.

# Java 17 is for the older programs that load the libraries, and for the packages of earlier releases.
packages=(shellcheck chromium python3 litmus rclone cadaver davfs2 fuse3 gvfs gvfs-backends libglib2.0-bin dbus dbus-bin
    gpg gpg-agent git rsync acl attr make gcc libc6-dev libc-l10n iproute2
    curl openssl openjdk-17-jre-headless systemd prometheus nginx squid postgresql fio restic tzdata python3-pandas age python3-cryptography)
# The engines need cgroup v1. Debian's Docker would replace one from another source.
if [ -d /sys/fs/cgroup/memory ]; then
    packages+=(containernetworking-plugins iptables conntrack dnsmasq-base mmdebstrap debian-archive-keyring jq)
    command -v dockerd >/dev/null || packages+=(docker.io containerd runc)
fi

install_packages() {
    local missing=() package
    for package in "${packages[@]}"; do
        dpkg -s "$package" >/dev/null 2>&1 || missing+=("$package")
    done
    [ ${#missing[@]} -eq 0 ] && return 0
    if [ "$(id -u)" -ne 0 ] || ! command -v apt-get >/dev/null; then
        echo "Not installed, since this needs root and apt-get: ${missing[*]}"
        return 0
    fi
    apt-get update -qq >/dev/null
    # No service starts: Docker would change the network of this machine.
    SYSTEMD_OFFLINE=1 DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends "${missing[@]}" >/dev/null
}

# Debian has neither Helm, ruff, actionlint, SeaweedFS nor current versions of Compose and S3's clients.
install_validators() {
    local prefix=$PWD/target/validators action=create
    if ! command -v micromamba >/dev/null; then
        echo "Not installed, since this needs micromamba: helm docker-compose ruff mypy weed aws tofu actionlint minio"
    elif [ ! -x "$prefix/bin/actionlint" ]; then
        [ ! -d "$prefix/bin" ] || action=install
        micromamba "$action" -q -y -p "$prefix" -c conda-forge kubernetes-helm=4.2.0 docker-compose=5.5.1 ruff=0.16.9 mypy=2.3.0 \
            seaweedfs=4.18 awscli=2.34.24 opentofu=1.11.5 pyarrow=24.0.0 boto3=1.43.107 actionlint=1.7.12 || return
    fi
    PATH=$prefix/bin:$PATH
}

install_node() {
    local prefix=$PWD/target/node version
    version=$(node -p 'parseInt(process.versions.node)' 2>/dev/null)
    [ "${version:-0}" -lt 26 ] || return 0
    [ -x "$prefix/bin/npm" ] || micromamba create -q -y -p "$prefix" -c conda-forge nodejs=26 || {
        echo "Node.js 26 or newer is needed, or micromamba to install it"
        return 1
    }
    PATH=$prefix/bin:$PATH
}

# Apart, and not in the PATH: mc is also the name of a file manager.
install_minio() {
    ! command -v micromamba >/dev/null || [ -x target/minio/bin/mc ] ||
        micromamba create -q -y -p "$PWD/target/minio" -c conda-forge minio-server=2025.01.20.14.49.07 minio-client=2025.08.13.08.35.41 minio=7.2.20
}
