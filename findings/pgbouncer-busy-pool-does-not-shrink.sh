#!/usr/bin/env bash
# PgBouncer 1.18.0 accepts a lower `default_pool_size`, but does not shrink a pool while clients are waiting.
#
# Guess: after a RELOAD with a smaller pool, the surplus server connections close as their transactions end, so an operator can
# relieve an overloaded database this way.
#
# Seen with 30 busy clients and queries of 200 ms: SHOW CONFIG reports the new size of 2, but all 10 server connections are still
# open 10 s later. After RECONNECT, there are 2.
set -euo pipefail

folder=$(mktemp -d)
# PostgreSQL and PgBouncer refuse to run as root.
as=()
[ "$(id -u)" != 0 ] || as=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
pooler=
finish() {
  [ -z "$pooler" ] || kill -KILL "$pooler" || true
  [ ! -e "$folder/run/data/postmaster.pid" ] || "${as[@]}" "$folder/env/bin/pg_ctl" -s -m immediate -D "$folder/run/data" stop
  rm -rf "$folder"
}
trap finish EXIT
cd "$folder"
micromamba create -q -y -p "$folder/env" -c conda-forge postgresql=18.6 >/dev/null
apt-get download -qq pgbouncer=1.18.0-1+deb12u2 libevent-2.1-7 libc-ares2 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done
chmod 755 .
mkdir -m 700 run
[ "$(id -u)" != 0 ] || chown nobody run
"${as[@]}" env/bin/initdb --no-sync -A trust -U app -D run/data >/dev/null
"${as[@]}" env/bin/pg_ctl -s -w -D run/data -l run/log -o "-k $folder/run -h ''" start

cat >pgbouncer.ini <<INI
[databases]
postgres = host=$folder/run user=app
[pgbouncer]
unix_socket_dir = $folder/run
auth_type = any
admin_users = app
pool_mode = transaction
default_pool_size = 10
INI
libraries=$(echo "$folder"/package/usr/lib/*-linux-gnu)
LD_LIBRARY_PATH=$libraries "${as[@]}" package/usr/sbin/pgbouncer -q pgbouncer.ini &
pooler=$!
disown
export PGHOST=$folder/run PGPORT=6432 PGUSER=app
admin() { env/bin/psql -XAtqc "$1" pgbouncer; }
for _ in {1..100}; do admin 'SHOW VERSION' >/dev/null 2>&1 && break || sleep 0.2; done
servers() { admin 'SHOW SERVERS' | wc -l; }

echo 'SELECT pg_sleep(0.2);' >query.sql
env/bin/pgbench -n -f query.sql --client 30 --time 30 postgres >/dev/null 2>errors.txt &
load=$!
sleep 5
before=$(servers)
sed -i 's/^default_pool_size.*/default_pool_size = 2/' pgbouncer.ini
admin RELOAD
setting=$(admin 'SHOW CONFIG' | grep '^default_pool_size|' | cut -d'|' -f2)
sleep 10
busy=$(servers)
admin RECONNECT
sleep 5
reconnected=$(servers)
wait "$load" || { cat errors.txt; exit 1; }

echo "PgBouncer 1.18.0 with 30 busy clients, server connections:"
echo "  with default_pool_size = 10: $before"
echo "  10 s after a RELOAD with default_pool_size = $setting: $busy"
echo "  5 s after RECONNECT: $reconnected"
if [ "$before $setting $busy $reconnected" != "10 2 10 2" ]; then
  echo "This has changed: the pool kept its 10 connections until RECONNECT." >&2
  exit 1
fi
