#!/usr/bin/env bash
# better-lookup keeps a DNS answer for 10 s if its TTL is shorter, and does not refresh it after 10 s if its TTL is longer.
#
# Its README says that it supports TTLs and enforces a refresh after 10 seconds. Two records, with TTLs of 1 s and 300 s, change right after
# the first lookup. The first should be followed after 1 s, but the result of each query is reused for 10 s. The second should be followed
# after 10 s, but the cap is computed as max(TTL + now, 10), so it never applies.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund better-lookup@1.4.1 @ayonli/jsext@0.9.80 dns-packet@5.6.1

cat >check.cjs <<'JS'
const dgram = require("node:dgram");
const dns = require("node:dns");
const { setTimeout: sleep } = require("node:timers/promises");
const packet = require("dns-packet");

const [OLD, NEW] = ["192.0.2.1", "192.0.2.2"];
const TTLS = { "short.test": 1, "long.test": 300 };
let address = OLD;

const server = dgram.createSocket("udp4", (bytes, { port }) => {
  const { id, questions } = packet.decode(bytes);
  const answers = questions.map(({ name }) => ({ type: "A", name, ttl: TTLS[name], data: address }));
  server.send(packet.encode({ type: "response", id, questions, answers }), port, "127.0.0.1");
});

server.bind(0, "127.0.0.1", async () => {
  dns.setServers([`127.0.0.1:${server.address().port}`]);
  const { lookup } = require("better-lookup");
  const both = async (when) => {
    const found = [await lookup("short.test", 4), await lookup("long.test", 4)];
    console.log(`${when}: TTL 1 s gives ${found[0]}, TTL 300 s gives ${found[1]}`);
    return found.join();
  };
  await both("before the change");
  address = NEW;
  await sleep(5000);
  const early = await both("after 5 s");
  await sleep(8000);
  const late = await both("after 13 s");
  const isAsRecorded = early === `${OLD},${OLD}` && late === `${NEW},${OLD}`;
  if (!isAsRecorded) console.log("This has changed: both answers were old after 5 s, and the second one after 13 s.");
  process.exit(isAsRecorded ? 0 : 1);
});
JS
node check.cjs
