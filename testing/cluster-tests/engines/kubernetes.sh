#!/bin/bash
# A real Kubernetes in boxes: the control plane in DIR/hub, and WORKERS (4) machines DIR/wN with containerd, kubelet and kube-proxy.
#   kubernetes.sh up DIR | down DIR | worker DIR N (starts one again after box.sh stop)
#   then: box.sh in DIR/hub kubectl ...     The hub reaches pods and services by their names.
#   TOOLS  of prepare.sh     IMAGES  a file of "docker save", which each worker gets. It must have localhost/pause:1
# shellcheck disable=SC2016 # expanded in the box
set -eu
here=$(dirname "$(realpath "$0")") dir=$(realpath -m "$2") api=https://10.23.0.254:23443
box=$here/box.sh PATH=$TOOLS/conda/bin:$PATH config=$dir/hub/home/.kube/config
hub() { "$box" in "$dir/hub" "$@"; }
retry() { for _ in $(seq 120); do "$@" >/dev/null 2>&1 && return; sleep 1; done; "$@"; }
proxy() {
    "$box" spawn "$1" kube-proxy --kubeconfig "$config" --conntrack-max-per-core 0 --oom-score-adj 0 --cluster-cidr 10.23.0.0/17 "${@:2}"
}
# Once for all workers, since it takes each as long as the start of the control plane.
unpack_images() {
    "$box" start "$dir/images"
    "$box" spawn "$dir/images" containerd -c /dev/null
    retry "$box" in "$dir/images" ctr version
    "$box" in "$dir/images" ctr -n k8s.io images import "$IMAGES" >/dev/null
    "$box" stop "$dir/images"
}
# share_images WORKER_DIR: layers never change, so only the databases are copies.
share_images() {
    mkdir -p "$1/var/lib"
    cp -al "$dir/images/var/lib/containerd" "$1/var/lib"
    (cd "$dir/images" && cp --remove-destination --parents var/lib/containerd/*/*.db "$1")
}
case $1 in
down) for one in "$dir"/{w[0-9],hub}; do "$box" stop "$one"; done ;;
up)
    "$box" start "$dir/hub"; cd "$dir"
    unpack_images & unpacking=$!
    hub sh -ec 'ip link add br0 address 02:00:00:00:23:01 up type bridge; ip addr add 10.23.0.254/24 dev br0; ip route add 10.23.128.0/24 dev br0
        echo 0 >/proc/sys/net/bridge/bridge-nf-call-iptables
        printf "nameserver 10.23.0.254\nsearch default.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n" >/etc/resolv.conf'
    openssl req -x509 -newkey rsa:2048 -nodes -keyout api.key -out api.crt -subj /CN=api \
        -addext subjectAltName=IP:10.23.0.254,IP:10.23.128.1,DNS:kubernetes.default.svc 2>/dev/null
    token=$(openssl rand -hex 16); echo "$token,admin,admin,system:masters" >tokens.csv
    install -D -m 600 /dev/stdin "$config" <<END
current-context: c
clusters: [{name: c, cluster: {server: "$api", certificate-authority: $dir/api.crt}}]
users: [{name: u, user: {token: "$token"}}]
contexts: [{name: c, context: {cluster: c, user: u}}]
END
    "$box" spawn hub etcd --data-dir /var/lib/etcd --unsafe-no-fsync
    "$box" spawn hub kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 10.23.0.254 --secure-port 23443 \
        --tls-cert-file api.crt --tls-private-key-file api.key --token-auth-file tokens.csv --authorization-mode RBAC --allow-privileged \
        --service-account-key-file api.key --service-account-signing-key-file api.key --service-account-issuer "$api" \
        --service-cluster-ip-range 10.23.128.0/24 --kubelet-preferred-address-types InternalIP
    retry hub kubectl get --raw /readyz
    "$box" spawn hub kube-controller-manager --kubeconfig "$config" --leader-elect=false --secure-port 0 --root-ca-file api.crt \
        --service-account-private-key-file api.key --flex-volume-plugin-dir /var/lib/flex
    "$box" spawn hub kube-scheduler --kubeconfig "$config" --leader-elect=false --secure-port 0
    hub kubectl create -f - <<<'{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "hub"}, "spec": {"unschedulable": true},
        "status": {"addresses": [{"type": "InternalIP", "address": "10.23.0.254"}]}}'
    proxy hub
    LOG=dns "$box" spawn hub env TOOLS="$TOOLS" "$here/kubernetes.sh" dns "$dir"
    hub kubectl create -f - <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
    wait $unpacking
    for n in $(seq "${WORKERS:-4}"); do
        share_images "$dir/w$n"
        "$here/kubernetes.sh" worker "$dir" "$n" &
        # As a new disk: root's, with lost+found.
        for v in $(seq 20); do install -d -m 700 "w$n/var/lib/volumes/$v/lost+found"; cat <<END; done | hub kubectl create -f - >/dev/null
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: w$n-$v}
spec: {storageClassName: local, capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce], local: {path: /var/lib/volumes/$v},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [w$n]}]}]}}}
END
    done
    wait
    for n in $(seq "${WORKERS:-4}"); do retry hub kubectl wait --timeout 1s --for condition=Ready "node/w$n"; done ;;
worker)
    n=$3 w=$dir/w$3
    mkdir -p "$w/etc/cni/net.d"
    echo '{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "isDefaultGateway": true, "hairpinMode": true,
        "ipam": {"type": "host-local", "subnet": "10.23.'"$n"'.0/24"}}]}' >"$w/etc/cni/net.d/pods.conflist"
    # Neither asks for more than the caller has: no lower OOM score, no more descriptors.
    cat >"$w/containerd.toml" <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "/usr/lib/cni"}
END
    cat >"$w/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [10.23.0.254]
clusterDomain: cluster.local
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
volumePluginDir: /var/lib/flex
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}
END
    "$box" start "$w"; "$box" link "$w" "$dir/hub" "$n"
    hub ip route replace "10.23.$n.0/24" via "10.23.0.$n"
    "$box" in "$w" sh -c "for m in 1 2 3 4 5; do [ \$m = $n ] || ip route add 10.23.\$m.0/24 via 10.23.0.\$m; done"
    # The kubelet sets these global sysctls. It gets plain files instead.
    "$box" in "$w" bash -ec 'for key in /proc/sys/{vm/{overcommit_memory,panic_on_oom},kernel/{panic,panic_on_oops,keys/root_max{keys,bytes}}}; do
        cat $key >/run/${key##*/}; mount --bind /run/${key##*/} $key; done'
    "$box" spawn "$w" containerd -c "$w/containerd.toml"
    retry "$box" in "$w" ctr version
    "$box" spawn "$w" kubelet --config "$w/kubelet.yaml" --kubeconfig "$config" --node-ip "10.23.0.$n"
    proxy "$w" ;;
dns) # The names that CoreDNS would give to services and their pods, with its usual 30 s to live.
    : >/run/names
    dnsmasq -k -C /dev/null -u root --no-resolv --no-hosts --local=/#/ --local-ttl 30 --addn-hosts /run/names &
    while sleep 1; do
        curl -s --cacert api.crt -H "Authorization: Bearer $(cut -d, -f1 tokens.csv)" "$api"/api/v1/{services,endpoints} | jq -r '.items[]
            | "\(.metadata.name).\(.metadata.namespace).svc.cluster.local" as $name
            | (.spec.clusterIP // empty | select(. != "None") | "\(.) \($name)"),
              (.subsets[]?.addresses[]? | select(.hostname) | "\(.ip) \(.hostname).\($name) \($name)")' >/run/names.new || continue
        cmp -s /run/names.new /run/names || { mv /run/names.new /run/names; kill -HUP $!; }
    done ;;
esac
