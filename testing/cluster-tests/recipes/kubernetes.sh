#!/bin/bash
# The scenes of docs/operations/kubernetes.md. Up to "copied_volumes" they expect "installation"; KubernetesTest has their sequences.
BUCKET_HOST=10.23.0.254
# shellcheck source=testing/cluster-tests/recipes/lib.sh
. "$(dirname "$0")/lib.sh"
chart=deploy/helm/metroon
PATH=$TOOLS/conda/bin:$PATH

kubectl() { there kubectl "$@"; }
helm() { there helm "$@"; }
change() { helm upgrade metroon $chart --reuse-values "$@"; }
shell() { there "PATH=$DISTRIBUTION/bin:$PATH" bash -exc "${1//helm install/helm install --set \"javaOptions=$JVM $FAST_LOGIN\"}"; }
page() { shell "$(block kubernetes "$@" | sed 's/rollout status/& --timeout 10m/')"; }
service() { echo "metroon.$(kubectl config view --minify -o json | jq -r '.contexts[0].context.namespace // "default"').svc"; }
url() { echo "https://$(service):8420"; }
secret() { kubectl get secret metroon-login -o "jsonpath={.data.$1}" | base64 -d; }
pods() { kubectl get pod metroon-{1,2,3} -o 'jsonpath={.items[*].metadata.uid} {..restartCount}'; }
lose_volume() { shell "$(block kubernetes 'Replace a lost volume' | sed "s/-3/-$1/; s/rollout status/& --timeout 10m/")"; }

explain() {
    kubectl get pods,pvc -o wide
    kubectl get events --field-selector type=Warning | tail -n 15
    for pod in $(kubectl get pods -o name); do kubectl logs --all-containers --prefix --tail 20 "$pod" || true; done
}

namespace() {
    kubectl create namespace "$1"
    kubectl config set-context --current --namespace "$1"
    rm -f acknowledged
}

# install_chart [OPTION...]: the first commands of the page, in the current namespace.
install_chart() { shell "$(block kubernetes Kubernetes | sed "/namespace/d; s/--wait/& $*/")"; }

installation() {
    shell "$(block kubernetes Kubernetes | grep namespace)"
    local service
    service=$(service)
    kubectl label namespace "$(cut -d. -f2 <<<"$service")" pod-security.kubernetes.io/enforce=restricted
    kubectl create quota memory --hard requests.cpu=8,limits.memory=32Gi
    install_chart
    log_in "$(url)" "$(secret password)"
    for name in metroon "${service%.svc}" "$service" "$service.cluster.local"; do ask "https://$name:8420/v1/fs" --connect-to "::$service:"; done
    says 401 there curl -si --cacert ca.crt "$(url)/v1/fs"
    echo "$(secret accessKeyId):$(secret secretAccessKey)" >key
    s3 "https://$service:9000/first" -X PUT
    [ -z "$(kubectl exec metroon-2 -- find /var/lib/metroon -mindepth 1 -maxdepth 1 -perm /o=rwx)" ] || fail "others can read the volume"
}

first_volume_lost() {
    writing "$(url)" 20 lose_volume 1
    within 30 has_voters "$(url)" 3
}

other_volumes() {
    local before
    before=$(pods)
    refused 'Larger or other volumes' change --set storage.size=40Gi
    page 'Larger or other volumes'
    [ "$(pods)" = "$before" ] || fail "pods have restarted"
    for n in 2 3; do writing "$(url)" 20 lose_volume $n; done
    says 40Gi kubectl get pvc data-metroon-3 -o 'jsonpath={.spec.resources}'
}

disks_page() { shell "$(block disks 'Package, image and chart' "$1" | sed 's/rollout status/& --timeout 10m/')"; }

disks() {
    large_file "$(url)" before-disks
    writing "$(url)" 20 disks_page 1
    for n in 1 2 3; do within 120 has_disks "$(url)" $n /srv/metroon/a; done
    writing "$(url)" 20 disks_page 3
    says 'Result: sound' kubectl exec metroon-1 -- metroon fsck --read
    kubectl delete statefulset metroon --cascade=orphan
    refused 'still uses the disk a' change --set-json 'storage.disks=[]'
}

# One restart of the nodes serves both.
drain_and_learner() {
    kubectl create -f - <<<'{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "data-metroon-4"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "20Gi"}}}}'
    change --set 'nodes=4,learners={4}' --set-json 'storage.disks=[{"name":"a","size":"40Gi","drain":true}]' --wait --timeout 15m
    within 60 says 'Learner 4 is behind by 0 s' kubectl exec metroon-1 -- metroon status
    for n in 1 2 3; do within 120 has_disks "$(url)" $n /var/lib/metroon; done
    kubectl delete statefulset metroon --cascade=orphan
    change --set-json 'storage.disks=[]'
    all_there "$(url)"
}

five_nodes_and_three() {
    local before
    before=$(pods)
    writing "$(url)" 20 page 'More or fewer nodes'
    within 30 has_voters "$(url)" 3
    [ "$(pods)" = "$before" ] || fail "pods have restarted"
}

mistakes() {
    local before
    before=$(pods)
    refused 'Is METROON_DISK_HEADROOM_MIB meant' change --set env.METROON_DISK_HEADROM_MIB=1
    refused 'node 3 is a voter' change --set 'learners={3}'
    change --set nodes=4 --wait
    helm rollback metroon "$(helm history metroon -o json | jq 'map(select(.status == "superseded")) | last.revision')" --wait
    within 30 has_voters "$(url)" 3
    refused 'delete pvc data-metroon-4' change --set nodes=4
    [ "$(pods)" = "$before" ] || fail "pods have restarted"
}

one_node_and_three() {
    writing "$(url)" 20 shell "helm upgrade metroon $chart --reuse-values --set nodes=1 --wait
        kubectl delete pvc data-metroon-{2,3}
        helm upgrade metroon $chart --reuse-values --set nodes=3 --wait"
    within 30 has_voters "$(url)" 3
}

cut_off() {
    local worker port
    worker=$(kubectl get pod metroon-1 -o 'jsonpath={.spec.nodeName}')
    port=$(there ip -j link | jq -r ".[].ifname | select(startswith(\"v${worker#w}-\"))")
    there ip link set "$port" nomaster
    kubectl wait --timeout 3m --for condition=Ready=false pod/metroon-1
    refused 'cost the quorum' change --set env.METROON_HTTP_IDLE_SECONDS=90
    refused "can't be lowered" change --set nodes=2
    there ip link set "$port" master br0
    kubectl wait --timeout 3m --for condition=Ready pod/metroon-1
}

worker_cut_off() {
    kubectl exec metroon-1 -- metroon members transfer-leader 1
    # Until Kubernetes notices, it sends every third connection into the void.
    writing "$(url)" 60 cut_off
    within 60 has_voters "$(url)" 3
}

backup_and_restore() {
    start_bucket
    writing "$(url)" 20 page 'Back up to a bucket'
    archived "$(url)"
    page Uninstall
    page Restore
    page Restore 2
    within 30 has_voters "$(url)" 3
    all_there "$(url)"
    s3 "https://$(service):9000/first"
}

lost_quorum() {
    kubectl delete pvc data-metroon-{2,3} --wait=false
    kubectl delete pod metroon-{1,2,3} --wait=false
    within 180 says 'needs a quorum' kubectl logs metroon-2
    page 'Continue after a lost quorum'
    page 'Continue after a lost quorum' 2
    page Restore 2
    within 30 has_voters "$(url)" 3
    all_there "$(url)"
}

uninstall() {
    page Uninstall
    refused 'those of 3 nodes' install_chart --set nodes=1
    page Uninstall
    install_chart
    all_there "$(url)"
    page Uninstall
    page Uninstall 2
    [ -z "$(kubectl get all,pvc,secret,configmap,role -l app.kubernetes.io/instance=metroon -o name)" ] || fail "objects are left"
}

# As a restore of files leaves them.
copied_volumes() {
    large_file "$(url)" copied
    page Uninstall
    within 120 are_gone metroon-{1,2,3}
    for mark in "$DIR"/w?/var/lib/volumes/*/place; do
        cp -a "${mark%/*}" "$DIR/copy"
        rm -r "${mark%/*}"
        mv "$DIR/copy" "${mark%/*}"
    done
    install_chart --set moved=true
    ask "$(url)/v1/content/copied" -o /dev/null
    refused 'set moved=false' change
}

# As a tool does it that renders the chart without a cluster, and with the user's password and certificate.
own_secrets() {
    namespace own
    openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out ca.crt -subj /CN=own \
        -addext 'subjectAltName=DNS:metroon.own.svc,DNS:*.metroon-nodes.own.svc' 2>/dev/null
    kubectl create secret tls certificate --cert ca.crt --key tls.key
    kubectl create secret generic login --from-literal 'password=of our own'
    helm template metroon $chart --set "image.repository=registry.example.org/metroon,javaOptions=$JVM,nodes=2" --namespace own \
        --set tls.existingSecret=certificate,auth.existingSecret=login,ingress.enabled=true,ingress.host=files.example.org | kubectl apply -f -
    kubectl rollout status statefulset/metroon --timeout 10m
    within 30 log_in "$(url)" 'of our own'
    writing "$(url)" 20 kubectl exec metroon-2 -- metroon import /usr/share/metroon/lib/tools /large
    kubectl delete namespace own --wait=false
}

serves() { there openssl s_client metroon-1.metroon-nodes.default.svc:8420 </dev/null | openssl x509 | cmp - "$1"; }

from_version_0_1() {
    kubectl config set-context --current --namespace default
    rm -f acknowledged
    DISTRIBUTION=$OLD/deploy/distribution/target/metroon shell \
        "$(SOURCE=$OLD block kubernetes Kubernetes | sed "/user add/d; s,$chart,$OLD/& --wait,")"
    echo 'of the old one' | kubectl exec -i metroon-1 -c node -- metroon user add root --password-stdin --endpoints https://localhost:8420
    cp metroon-files/ca.crt .
    within 30 log_in "$(url)" 'of the old one'
    writing "$(url)" 20 page 'Upgrade or change a setting'
    ask "$(url)/v1/cluster" | jq -e '.nodes | all(.release.version != "0.1.0")'
    page 'A secret for each node'
    writing "$(url)" 20 lose_volume 2
    refused 'metroon-node-4 is missing' change --set nodes=4
    within 180 serves metroon-files/node-1/node.crt
    page Uninstall
}

# shellcheck source=testing/cluster-tests/recipes/volumes.sh
. "$recipes/volumes.sh"

play "$1"
