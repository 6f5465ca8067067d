#!/usr/bin/env bash
# pgbench 18.6 reports no skipped transactions for a stall that lasts until the end of a timed run.
#
# Guess: with `--rate` and `--latency-limit`, each scheduled transaction is either processed or skipped, so a stall skips a similar number
# of transactions whether it ends before or after the deadline.
#
# Seen with `--rate 20 --latency-limit 1000 --time 6`: a 5 s stall at the start skips about 80 transactions, about two-thirds of the run.
# The same stall from about 1.5 s onward skips "0 (0.000%)", and only one transaction counts as late. The transactions that were due during
# that stall appear in no count, so by these counts a database that does not recover in time looks better than one that does.
set -euo pipefail

folder=$(mktemp -d)
# PostgreSQL refuses to run as root.
as=()
[ "$(id -u)" != 0 ] || as=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
trap '[ ! -e "$folder/run/data/postmaster.pid" ] || "${as[@]}" "$folder/env/bin/pg_ctl" -s -D "$folder/run/data" stop; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create -q -y -p "$folder/env" -c conda-forge postgresql=18.6 >/dev/null
chmod 755 .
mkdir -m 700 run
[ "$(id -u)" != 0 ] || chown nobody run
"${as[@]}" env/bin/initdb --no-sync -A trust -U bench -D run/data >/dev/null
"${as[@]}" env/bin/pg_ctl -s -w -D run/data -l run/log -o "-k $folder/run -h ''" start

cat >script.sql <<'SQL'
\set n :n + 1
\if :n = :stall
SELECT pg_sleep(5);
\else
SELECT 1;
\endif
SQL
for stall in 1 30; do
  echo "pgbench 18.6, transaction $stall stalls for 5 s:"
  env/bin/pgbench -n -h "$folder/run" -U bench -f script.sql -D n=0 -D stall="$stall" --random-seed 1 \
    --rate 20 --latency-limit 1000 --time 6 postgres >"$stall.txt" 2>errors.txt || { cat errors.txt; exit 1; }
  sed -n 's/^number of transactions/ /p' "$stall.txt"
done
early=$(awk '/skipped:/ { print $5 }' 1.txt)
if ! { [ "$early" -gt 50 ] && grep -q 'skipped: 0 (0.000%)' 30.txt && grep -q 'latency limit: 1/30 ' 30.txt; }; then
  echo "This has changed: the early stall skipped about 80 transactions, and the final stall skipped none."
  exit 1
fi
