#!/usr/bin/env bash
# hash-ring 1.0.1 sends all 10,000 keys of the form "user:N" to one of four servers.
#
# Expected: about 2,500 keys per server. The lookup hashes the key, but then compares the key itself with the points on the ring,
# so the hash has no effect. This holds for both of its hash methods. Output: 10,000 keys on one server, with crc32 and with md5.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund hash-ring@1.0.1

cat >check.cjs <<'JS'
const HashRing = require("hash-ring");

const used = ["crc32", "md5"].map((hashMethod) => {
  const ring = new HashRing(["cache-a", "cache-b", "cache-c", "cache-d"], { hashMethod });
  const counts = {};
  for (let id = 0; id < 10_000; id++) {
    const server = ring.getNode(`user:${id}`);
    counts[server] = (counts[server] ?? 0) + 1;
  }
  console.log(hashMethod, counts);
  return Object.keys(counts).length;
});
if (used.some((servers) => servers !== 1)) {
  console.log("This has changed: one server had all keys.");
  process.exit(1);
}
JS
node check.cjs
