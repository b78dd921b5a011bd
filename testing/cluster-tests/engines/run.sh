#!/bin/bash
# run.sh docker|kubernetes|debian DIR SCENE...: starts an engine in DIR, plays scenes of ../recipes on it, and stops it.
#   TOOLS  for prepare.sh     DISTRIBUTION  unpacked, under test     OLD  optionally a release, as a built checkout
#   JDK  for the Debian servers     MAVEN  its home, for the scene from_sources
#   KEEP   if set, the engine runs on for the next call. It ends by itself after two hours
set -eu
here=$(dirname "$(realpath "$0")") engine=$1 dir=$(realpath -m "$2")
box=$here/box.sh SOURCE=$(realpath "$here/../../..") IMAGES=$dir/images.tar
# Debian's client of Docker fits its engine.
export SOURCE IMAGES PATH=/usr/sbin:/usr/bin:$TOOLS/conda/bin:$PATH

stop() {
    [ -n "${KEEP-}" ] || for one in "$dir"/*/cgroups; do "$box" stop "${one%/*}"; done
}
trap stop EXIT

docker=("$box" in "$dir/docker" docker) image=registry.example.org/metroon

# build CHECKOUT DISTRIBUTION
build() {
    "${docker[@]}" build -q -t "$image:$(sed -n 's/^appVersion: //p' "$1/deploy/helm/metroon/Chart.yaml")" -f "$1/deploy/container/Dockerfile" "$2"
}

images() {
    "$here/docker.sh" "$dir/docker"
    build "$SOURCE" "$DISTRIBUTION"
    [ -z "${OLD-}" ] || build "$OLD" "$OLD/deploy/distribution/target/metroon"
    { grep ^FROM "$SOURCE/deploy/container/Dockerfile"; echo 'ENTRYPOINT ["sleep", "infinity"]'; } | "${docker[@]}" build -q -t localhost/pause:1 -
    "${docker[@]}" save -o "$IMAGES" $image localhost/pause
    "$box" stop "$dir/docker"
}

case $engine in
docker)
    place=docker
    "$here/prepare.sh" "$TOOLS" base kubernetes
    [[ " $* " != *" from_sources "* ]] || { "$here/prepare.sh" "$TOOLS" maven; mkdir -p "$dir"; cp -RLT "$MAVEN" "$dir/maven"; }
    [ -s "$dir/docker/pid" ] || "$here/docker.sh" "$dir/docker" ;;
kubernetes)
    place=hub
    "$here/prepare.sh" "$TOOLS" base kubernetes grpcurl
    [ -s "$dir/hub/pid" ] || { images; "$here/kubernetes.sh" up "$dir"; } ;;
debian)
    place=hub
    "$here/prepare.sh" "$TOOLS" bookworm
    [ -s "$dir/hub/pid" ] || SERVERS=4 "$here/debian.sh" up "$dir" ;;
esac

# It looks like a clone, so that the commands of the pages run as they stand.
mkdir -p "$dir/clone/deploy/distribution/target"
cd "$dir/clone"
ln -sfn "$SOURCE"/deploy/{container,helm} deploy
ln -sfn "$DISTRIBUTION" deploy/distribution/target/metroon
cp "$SOURCE/compose.yaml" .
for scene in "${@:3}"; do
    echo "== $scene, after $SECONDS s"
    DIR=$dir PLACE=$dir/$place "$here/../recipes/$engine.sh" "$scene"
done
echo "== All scenes passed, after $SECONDS s"
