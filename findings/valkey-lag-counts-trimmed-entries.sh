#!/usr/bin/env bash
# Valkey reports a consumer lag of 90 for a stream that holds 20 entries, and reading one entry lowers the lag to 19.
#
# A group has read 10 of 100 entries when the stream is trimmed to 20. The guess is that `XINFO GROUPS` then reports a lag of 20, or none,
# as it does after `XDEL` removes an unread entry. Instead, the lag includes the 70 unread entries that are gone. The next read adds them
# to `entries-read`, so both numbers suggest a consumer that is catching up quickly, although it has lost those entries.
set -euo pipefail

folder=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || kill "$pid"; rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge valkey-server=9.1.0 >/dev/null
env/bin/valkey-server --port 0 --unixsocket valkey.sock --save "" >/dev/null &
pid=$!
for _ in {1..100}; do [ -S valkey.sock ] && break || sleep 0.1; done

valkey() { env/bin/valkey-cli -s valkey.sock "$@"; }
consume() { valkey xreadgroup group workers worker count "$2" noack streams "$1" ">" >/dev/null; }

found=
# Prints the length of a stream and the counters of its group, after the given label.
report() {
  local counters
  counters=$(valkey xinfo groups "$1" | tail -4 | paste - - | awk '{ printf ", %s %s", $1, ($2 == "" ? "none" : $2) }')
  counters="length $(valkey xlen "$1")$counters"
  echo "  $2: $counters"
  found+="$counters. "
}

for stream in trimmed deleted; do
  for i in {1..100}; do echo "xadd $stream $i-0 job $i"; done | valkey >/dev/null
  valkey xgroup create "$stream" workers 0 >/dev/null
  consume "$stream" 10
done

echo "Valkey 9.1.0, a group that has read 10 of 100 entries:"
valkey xtrim trimmed maxlen 20 >/dev/null
report trimmed "after XTRIM to 20 entries"
consume trimmed 1
report trimmed "after reading one more"
valkey xdel deleted {1..80}-0 >/dev/null
report deleted "after XDEL of the same 80 entries instead"

recorded="length 20, entries-read 10, lag 90. length 20, entries-read 81, lag 19. length 20, entries-read 10, lag none. "
if [ "$found" != "$recorded" ]; then
  echo "This has changed: it was $recorded"
  exit 1
fi
