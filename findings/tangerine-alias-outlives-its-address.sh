#!/usr/bin/env bash
# tangerine 2.0.2 can cache a DNS answer for the TTL of its alias, although the address in it has a shorter TTL.
#
# An answer with a CNAME and an A record expires with the lower of their TTLs. Here, the A record has a TTL of 2 s, and its address changes
# right after the first lookup. Behind a CNAME with a TTL of 300 s, the new address is returned 4 s later, as expected. Behind a CNAME with a
# TTL of 100 s, the old address is still returned, because the TTLs are sorted as strings. Common values such as 300 and 60 sort the same way.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund tangerine@2.0.2 undici@6.21.3 dns-packet@5.6.1

cat >check.cjs <<'JS'
const http = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");
const packet = require("dns-packet");
const Tangerine = require("tangerine");

const [OLD, NEW] = ["192.0.2.1", "192.0.2.2"];
const ALIAS_TTLS = { "long.example": 300, "short.example": 100 };
let address = OLD;

const server = http.createServer((request, response) => {
  const query = new URL(request.url, "http://localhost").searchParams.get("dns");
  const { id, questions } = packet.decode(Buffer.from(query, "base64url"));
  const { name } = questions[0];
  const answers = [
    { type: "CNAME", name, ttl: ALIAS_TTLS[name], data: "origin.example" },
    { type: "A", name: "origin.example", ttl: 2, data: address },
  ];
  response.setHeader("content-type", "application/dns-message");
  response.end(packet.encode({ type: "response", id, questions, answers }));
});

server.listen(0, "127.0.0.1", async () => {
  const resolver = new Tangerine({ servers: new Set([`127.0.0.1:${server.address().port}`]), protocol: "http" });
  const both = async (when) => {
    const found = [await resolver.resolve4("long.example"), await resolver.resolve4("short.example")];
    console.log(`${when}: an alias TTL of 300 s gives ${found[0]}, and one of 100 s gives ${found[1]}`);
    return found.join();
  };
  await both("before the change");
  address = NEW;
  await sleep(4000);
  const isAsRecorded = (await both("after 4 s")) === `${NEW},${OLD}`;
  if (!isAsRecorded) console.log("This has changed: only the second answer was outdated after 4 s.");
  process.exit(isAsRecorded ? 0 : 1);
});
JS
node check.cjs
