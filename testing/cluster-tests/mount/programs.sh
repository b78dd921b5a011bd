#!/bin/sh
# Everyday work in a mount: programs.sh MOUNTED LOCAL CHECKOUT FILES. Fails at the first error or difference.
# The repository for git has up to FILES sources and as many pages of CHECKOUT.
# Each step writes its name to LOCAL/steps when it begins, so that the test can kill a node meanwhile.
set -eu
mounted=$1 local=$2 checkout=$3 files=$4
export GIT_AUTHOR_NAME=test GIT_AUTHOR_EMAIL=test@metroon.example GIT_COMMITTER_NAME=test GIT_COMMITTER_EMAIL=test@metroon.example

step() {
    echo "$1" >>"$local/steps"
}

mkdir "$local/origin"
(cd "$checkout/consensus/core" && find src -type f | sort | sed -n "1,${files}p" | xargs cp --parents -t "$local/origin")
(cd "$checkout/docs" && find adr -type f | sort | sed -n "1,${files}p" | xargs cp --parents -t "$local/origin")
git -C "$local/origin" init -q
git -C "$local/origin" add .
git -C "$local/origin" commit -q -m first

step git
git clone -q "$local/origin" "$mounted/clone"
cd "$mounted/clone"
echo more | tee -a adr/*.md >/dev/null
git mv src/main src/moved
git commit -q -a -m second
git gc -q
git fsck --full --strict
git checkout -q HEAD~1
diff -r -x .git "$local/origin" .

step build
mkdir -p "$mounted/project/src"
cd "$mounted/project"
for number in $(seq 40); do
    echo "class C$number { static int n() { return C$((number - 1)).n() + 1; } }" >"src/C$number.java"
done
echo 'class C0 { static int n() { return 0; } public static void main(String[] a) { System.out.println(C40.n()); } }' >src/C0.java
javac -J-XX:TieredStopAtLevel=1 -d classes src/*.java
jar -c -f program.jar -e C0 -C classes .
[ "$(java -jar program.jar)" = 40 ]
echo 'int main(void) { return 0; }' >program.c
make -s program
./program

step rsync
tree=$local/tree
mkdir "$tree"
cp -a /usr/share/git-core /usr/share/common-licenses /usr/bin/git /usr/bin/rsync "$tree"
ln "$tree/git" "$tree/git-core/linked"
mkfifo "$tree/fifo"
mknod "$tree/null" c 1 3
truncate -s "$((5 * files))M" "$tree/sparse"
echo end >>"$tree/sparse"
chown 61001:62001 "$tree/rsync"
chmod 6755 "$tree/rsync"
setfacl -m u:61002:r-x,d:g:62002:rwx "$tree/git-core"
setfattr -n user.colour -v blue "$tree/git"
# rsync leaves a time alone that is within the second of the copy.
find "$tree" -exec touch -h -d "2020-01-02 03:04:05.123456789" {} +
rsync -aHAXS "$tree/" "$mounted/tree/"
[ "$(du -k "$mounted/tree/sparse" | cut -f 1)" -lt 1024 ]
truncate -s 1M "$tree/sparse"
touch -d 2021-01-01 "$tree/sparse"
rsync -aHAXS "$tree/" "$mounted/tree/"
rsync -aHAXS "$mounted/tree/" "$local/back/"
rsync -aHAX --checksum --modify-window=-1 --delete --dry-run --itemize-changes "$tree/" "$local/back/" >"$local/differences"
cat "$local/differences"
[ ! -s "$local/differences" ]
