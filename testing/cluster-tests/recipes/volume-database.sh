#!/bin/bash
# Runs in a pod. "load" runs PostgreSQL under pgbench until /tmp/stop exists, and cuts it off. "count" recovers it, and counts the transactions.
set -eu
PATH=$(printf %s: /usr/lib/postgresql/*/bin)$PATH
export PGDATA=/data/postgres PGHOST=/tmp PGDATABASE=postgres PGCTLTIMEOUT=600
case $1 in
load)
    # Only the one database goes to the volume: the two templates would take twice as long again.
    initdb --no-sync --data-checksums --wal-segsize 1 --no-locale -A trust /tmp/new
    rm -rf /tmp/new/base/[14]
    echo autovacuum=off >>/tmp/new/postgresql.conf
    cd /tmp/new
    umask 077
    find . -type d -printf "$PGDATA/%P\n" | xargs mkdir
    find . -type f -print0 | xargs -0 -P 8 -n 20 cp --parents -t $PGDATA
    pg_ctl start -o '-k /tmp -c restart_after_crash=off'
    psql -c 'create table log (id serial primary key, text text)'
    echo 'insert into log (text) values (md5(random()::text))' >/tmp/script
    touch /tmp/ready
    until [ -e /tmp/stop ]; do pgbench -n -f /tmp/script -c 2 -R 5 -t 10 >>/tmp/runs; done
    pg_ctl stop -m immediate
    echo "committed $((20 * $(grep -c 'processed: 20/20' /tmp/runs)))"
    sleep infinity ;;
count)
    rm -f $PGDATA/postmaster.pid
    pg_ctl start -l /tmp/log -o '-k /tmp -c recovery_init_sync_method=syncfs' >&2
    echo "committed $(psql -Atc 'select count(*) from log')"
    pg_ctl stop >&2 ;;
esac
