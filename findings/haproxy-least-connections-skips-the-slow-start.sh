#!/usr/bin/env bash
# With `balance leastconn`, HAProxy sends half of a light load to a server that has only just begun its slow start.
#
# The manual says that `slowstart` raises the weight gradually under a dynamic algorithm, and it names slow starts in its description of
# `leastconn`. The guess is therefore that a returning server gets only a few requests at first, as it does with round-robin. That holds
# only while requests overlap. Idle servers take turns regardless of their weights, so a cold server gets every second request.
set -euo pipefail

folder=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || kill "$pid"; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq haproxy=2.6.12-1+deb12u3 liblua5.3-0 libopentracing-c-wrapper0 libopentracing1 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

# Prints a proxy with the given algorithm. The slow start is so long that the weight stays low during the test.
proxy() {
  cat <<CFG
listen $1
  bind unix@$folder/$1.sock
  balance $1
  http-response set-header chosen %s
  server warm unix@$folder/origin.sock weight 100
  server cold unix@$folder/origin.sock weight 100 slowstart 1h
CFG
}
cat >haproxy.cfg <<CFG
global
  stats socket $folder/admin.sock level admin
defaults
  mode http
  timeout connect 5s
  timeout client 50s
  timeout server 50s
$(proxy roundrobin)
$(proxy leastconn)
CFG
LD_LIBRARY_PATH=$(echo package/usr/lib/*-linux-gnu) package/usr/sbin/haproxy -db -f haproxy.cfg 2>haproxy.log &
pid=$!
for _ in {1..100}; do [ -S leastconn.sock ] && break || sleep 0.1; done

cat >check.mjs <<'JS'
import { createServer, get } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const admin = (command) => text(connect("admin.sock").end(`${command}\n`));

// The origin answers when as many requests are open as the path says.
const open = [];
createServer((request, response) => {
  if (open.push(response) === Number(request.url.slice(1))) for (const each of open.splice(0)) each.end();
}).listen("origin.sock");

/** How many of 100 requests go to the cold server, if `overlap` of them are open at a time. */
async function sentToCold(proxy, overlap) {
  const options = { socketPath: `${proxy}.sock`, path: `/${overlap}`, agent: false };
  const send = () => new Promise((resolve) => get(options, (response) => resolve(response.resume().headers.chosen)));
  const chosen = [];
  while (chosen.length < 100) {
    chosen.push(...(await Promise.all(Array.from({ length: overlap }, send))));
    await sleep(10);
  }
  return chosen.filter((name) => name === "cold").length;
}

console.log("HAProxy 2.6.12, two servers of weight 100, one of them at the beginning of a slow start of an hour:");
const found = [];
for (const proxy of ["roundrobin", "leastconn"]) {
  for (const state of ["maint", "ready"]) await admin(`set server ${proxy}/cold state ${state}`);
  const [apart, together] = [await sentToCold(proxy, 1), await sentToCold(proxy, 100)];
  console.log(`  ${proxy}: it gets ${apart} of 100 consecutive requests, and ${together} of 100 concurrent ones`);
  found.push(apart, together);
}
const isAsRecorded = found.every((count, i) => (i === 2 ? Math.abs(count - 50) <= 2 : count <= 10));
if (!isAsRecorded) console.log("This has changed: it got 50 consecutive requests with leastconn, and otherwise at most 10.");
process.exit(isAsRecorded ? 0 : 1);
JS
node check.mjs
