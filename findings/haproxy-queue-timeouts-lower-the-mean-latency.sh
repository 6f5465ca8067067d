#!/usr/bin/env bash
# In HAProxy 2.6.12, requests that time out in the queue lower the backend's mean times and leave its maximum queue time at 0.
#
# Guess: the queue times include requests that time out in the queue, and the mean total time of a few requests is their actual mean.
#
# Seen with five simultaneous requests for a server that has one slot and takes 1 s: one succeeds, and four get a 503 after 500 ms in the
# queue. The actual means are 400 ms in the queue and 600 ms in total. The statistics show qtime=0, qtime_max=0 and a ttime of about
# 200 ms, which is less than any request took. The same backend reports about 1,000 ms for a single request, so overload looks faster.
set -euo pipefail

folder=$(mktemp -d)
pids=()
trap '[ "${#pids[@]}" = 0 ] || { kill "${pids[@]}"; wait; }; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq haproxy=2.6.12-1+deb12u4 liblua5.3-0 libopentracing-c-wrapper0 libopentracing1 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

cat >haproxy.cfg <<CFG
defaults
  mode http
  timeout connect 5s
  timeout client 50s
  timeout server 50s
  timeout queue 500ms
frontend stats
  bind unix@$folder/stats.sock
  stats uri /
listen single
  bind unix@$folder/single.sock
  server slow unix@$folder/slow.sock maxconn 1
listen overload
  bind unix@$folder/overload.sock
  server slow unix@$folder/slow.sock maxconn 1
CFG
node -e 'require("node:http").createServer((_, response) => setTimeout(() => response.end(), 1000)).listen("slow.sock")' &
pids+=($!)
LD_LIBRARY_PATH=$(echo package/usr/lib/*-linux-gnu) package/usr/sbin/haproxy -db -f haproxy.cfg &
pids+=($!)
for name in slow stats; do
  curl -s -o /dev/null --retry 10 --retry-all-errors --retry-delay 1 --unix-socket "$name.sock" http://localhost/
done

# Sends simultaneous requests to a proxy, and prints the status and the duration of each.
send() {
  seq "$2" | xargs -P "$2" -I {} curl -s -o /dev/null -w '  %{http_code} after %{time_total} s\n' --unix-socket "$1.sock" http://localhost/
}
# Prints one statistic of a backend.
statistic() {
  curl -s --unix-socket stats.sock 'http://localhost/;csv' |
    awk -F, -v proxy="$1" -v name="$2" 'NR == 1 { for (i = 1; i <= NF; i++) column[$i] = i } $1 == proxy && $2 == "BACKEND" { print $column[name] }'
}
echo "HAProxy 2.6.12, one request:"
send single 1
single=$(statistic single ttime)
echo "  ttime=$single"
echo "Five requests:"
send overload 5 | tee responses.txt
total=$(statistic overload ttime)
queue="qtime=$(statistic overload qtime) qtime_max=$(statistic overload qtime_max)"
echo "  ttime=$total $queue"
timeouts=$(awk '$1 == 503 && $3 > 0.45' responses.txt | wc -l)
if ! [[ $single -gt 950 && $timeouts -eq 4 && $total -gt 150 && $total -lt 400 && $queue = "qtime=0 qtime_max=0" ]]; then
  echo "This has changed: four queue timeouts lowered ttime from about 1,000 to about 200, and both queue times were 0."
  exit 1
fi
