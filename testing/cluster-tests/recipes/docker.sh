#!/bin/bash
# The scenes of docs/operations/containers.md. Each expects what those above it have left.
BUCKET_HOST=10.23.200.1
# shellcheck source=testing/cluster-tests/recipes/lib.sh
. "$(dirname "$0")/lib.sh"
url=https://localhost:8420
all=$url,https://localhost:8421,https://localhost:8422

docker() { there "METROON_JAVA_OPTS=$JVM" docker "$@"; }
page() { there "METROON_JAVA_OPTS=$JVM" bash -exc "$(block containers "$@")"; }

explain() {
    docker ps -a
    for one in $(docker ps -aq); do docker logs --tail 30 "$one"; done
}

# Logs in with what the first start has printed.
first_login() {
    log_in $url "$(sed -n 's/.*password of root.*: //p' "$1")"
    sed -n 's/.*AWS_ACCESS_KEY_ID=\(.*\) AWS_SECRET_ACCESS_KEY=/\1:/p' "$1" >key
    s3 https://localhost:9000/first -X PUT
    rm -f acknowledged
}

from_distribution() { page Containers 2; }

from_sources() {
    "$engines/box.sh" spawn "$PLACE" python3 -m http.server -b $BUCKET_HOST -d "$MAVEN_REPOSITORY" 8000
    docker import -c 'ENV PATH=/usr/sbin:/usr/bin LANG=C.UTF-8' "$TOOLS/jdk-25.tar" localhost/jdk
    docker build -q -t "$(awk '/ AS build/ {print $2}' "$SOURCE/Dockerfile")" -f - "$DIR/maven" <<END
FROM localhost/jdk
COPY . /opt/maven
ENV PATH=/opt/maven/bin:/usr/bin
RUN mkdir /root/.m2 && echo '<settings><mirrors><mirror><id>local-copy</id><mirrorOf>*</mirrorOf><url>http://$BUCKET_HOST:8000</url>\
</mirror></mirrors></settings>' >/root/.m2/settings.xml
END
    (cd "$SOURCE" && page Containers 1)
}

one_node() {
    page 'One node' >said
    first_login said
    says 401 there curl -si --cacert ca.crt $url/v1/fs
    says drwx------ docker exec metroon metroon ls -l /
    [ -z "$(docker exec metroon find /var/lib/metroon -maxdepth 1 -perm /o=rwx)" ] || fail "others can read the volume"
    within 60 says '"healthy"' docker inspect metroon
    docker exec -e METROON_CLI_JAVA_OPTS=-Xshare:on metroon sh -c 'metroon version && grep -q node.jsa /proc/1/maps'

    docker rm -f metroon
    refused 'has 8 to' docker run --rm -e METROON_ROOT_PASSWORD=short metroon
    printf 'from a file\r\n' | install -m 644 /dev/stdin secret
    docker run -d --name metroon -p 8420:8420 -p 9000:9000 -v metroon:/var/lib/metroon -v "$PWD/secret:/secret" \
        -e METROON_ROOT_ACCESS_KEY=given -e METROON_ROOT_SECRET_KEY_FILE=/secret metroon
    says first docker exec metroon metroon ls /
    s3 https://localhost:9000/first
    s3 https://localhost:9000/first -u 'given:from a file'
    refused SignatureDoesNotMatch s3 https://localhost:9000/first -u given:another-secret
    ! says 'shown only' docker logs metroon 2>/dev/null || fail "a second password was shown"
}

as_a_client() {
    refused 'METROON_ENDPOINTS' docker run --rm metroon ls /
    docker run --rm --entrypoint sh metroon -ec 'metroon up --nodes 1; metroon mkdir --endpoints http://127.0.0.1:8420 /plain'
    docker run --rm --network host -u 0 --cap-add SYS_ADMIN --device /dev/fuse -v "$PWD/ca.crt:/etc/metroon/ca.crt" \
        -e "METROON_TOKEN=$(cat token)" --entrypoint sh metroon -ec 'metroon mount / /mnt; echo mounted >/mnt/first/object; metroon unmount /mnt'
    says mounted s3 https://localhost:9000/first/object
}

with_disks() {
    docker rm -f metroon
    docker run -d --name metroon -p 8420:8420 -v metroon:/var/lib/metroon -v one:/srv/metroon/1 -v two:/srv/metroon/2 \
        -e "METROON_CONTENT_DIRECTORIES=$1" -e METROON_JAVA_OPTS metroon
    within 120 has_disks $url 1 "$1"
}

disks() {
    large_file $url before-disks
    with_disks /srv/metroon/1
    with_disks /srv/metroon/2
    says 'Result: sound' docker exec metroon metroon fsck --read
}

three_nodes() {
    docker rm -f metroon
    docker volume rm -f metroon
    page 'Three nodes' >said
    first_login said
    writing $all 20 page 'Replace a volume'
    within 30 has_voters $url 3
}

backup() {
    start_bucket
    page 'Back up to a bucket'
    writing $all 20 page Upgrade
}

restore() {
    archived $url
    page Restore
    within 30 has_voters $url 3
    all_there $all
    s3 https://localhost:9002/first
}

lost_quorum() {
    docker compose down
    docker volume rm metroon_files-2 metroon_files-3
    docker compose up -d files-2 files-3
    within 120 says 'node 3 is empty' ask https://localhost:8421/v1/fs/first
    docker compose up -d files-1
    within 120 says 'needs a quorum' ask https://localhost:8421/v1/fs/first
    page 'Continue after a lost quorum'
    page 'Continue after a lost quorum' 2
    within 30 has_voters $url 3
    all_there $all
    archived $url
}

uninstall() {
    page 'Three nodes' 2
    within 30 has_voters $url 2
    page Uninstall
    ! says metroon_ docker volume ls 2>/dev/null || fail "volumes are left"
}

# Each machine is a container's network, under its name.
several_machines() {
    page 'Several machines'
    docker network create machines
    for n in 1 2 3; do
        there "N=$n" bash -exc "$(block containers 'Several machines' 2 |
            sed "s/--name metroon/--name files-$n.example.org/; s/--network host/--network machines/; s/-v metroon:/-v machine-$n:/")"
    done
    docker exec files-3.example.org metroon mkdir --timeout 180 /together
    docker rm -f files-{1,2,3}.example.org
}

# The page and the compose file of OLD, with this image.
released_recipe() {
    mkdir released
    cd released
    sed /ulimits/,/nofile/d "$OLD/deploy/container/compose.yaml" >compose.yaml
    there bash -exc "$(SOURCE=$OLD block containers Containers 2 | sed -n 's/^sudo //; /config new/,/user add/p')"
    docker compose down --volumes
}

play "$1"
