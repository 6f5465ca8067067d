#!/usr/bin/env bash
# With `balance random` and default weights, HAProxy sends some servers about twice as many requests as others.
#
# The manual says that the algorithm respects the servers' weights. The guess is therefore that 20 equal servers each get 1,000 of
# 20,000 requests, with a standard deviation of about 31. But the random number selects a position on the consistent hash ring, where a
# server of weight 1 has few points. The same servers are favored in every run. Raising all weights to 256 evens out the load.
set -euo pipefail

folder=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || kill "$pid"; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq haproxy=2.6.12-1+deb12u4 liblua5.3-0 libopentracing-c-wrapper0 libopentracing1 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

# Prints a proxy whose 20 servers have the given weight.
proxy() {
  cat <<CFG
listen weight$1
  bind unix@$folder/weight$1.sock
  balance random
  http-response set-header chosen %s
$(for index in {0..19}; do echo "  server $index unix@$folder/origin.sock weight $1"; done)
CFG
}
cat >haproxy.cfg <<CFG
defaults
  mode http
  timeout connect 5s
  timeout client 50s
  timeout server 50s
frontend origin
  bind unix@$folder/origin.sock
  http-request return status 200
$(proxy 1)
$(proxy 256)
CFG
LD_LIBRARY_PATH=$(echo package/usr/lib/*-linux-gnu) package/usr/sbin/haproxy -db -f haproxy.cfg 2>haproxy.log &
pid=$!
for _ in {1..100}; do [ -S weight256.sock ] && break || sleep 0.1; done

cat >check.mjs <<'JS'
import { Agent, get } from "node:http";

const agent = new Agent({ keepAlive: true });
const send = (socketPath) =>
  new Promise((resolve) => get({ socketPath, agent }, (reply) => reply.resume().on("end", () => resolve(reply.headers.chosen))));

console.log("HAProxy 2.6.12, balance random, 20,000 consecutive requests to 20 servers of equal weight:");
const ratios = [];
for (const weight of [1, 256]) {
  const counts = new Array(20).fill(0);
  for (let request = 0; request < 20_000; request++) counts[await send(`weight${weight}.sock`)]++;
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  console.log(`  weight ${weight}: from ${least} (server ${counts.indexOf(least)}) to ${most} (server ${counts.indexOf(most)})`);
  ratios.push(most / least);
}
const isAsRecorded = ratios[0] > 1.7 && ratios[1] < 1.35;
if (!isAsRecorded) console.log("This has changed: the busiest server got about twice as much as the least busy one, but only with weight 1.");
process.exit(isAsRecorded ? 0 : 1);
JS
node check.mjs
