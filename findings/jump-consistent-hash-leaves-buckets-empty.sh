#!/usr/bin/env bash
# jump-consistent-hash 1.1.0 sends no key to 3 of 10 buckets, and more than a fifth of the keys to one of the others.
#
# Jump consistent hashing (Lamping and Veach 2014) spreads keys evenly. This package derives its 64-bit key from only eight binary digits of
# characters drawn at random from the input. Of 100,000 keys of the form "user-N", buckets 0, 4 and 6 get none, and bucket 7 gets about 29%.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund jump-consistent-hash@1.1.0

cat >check.cjs <<'JS'
const { jumpConsistentHash } = require("jump-consistent-hash");

const counts = Array(10).fill(0);
for (let user = 0; user < 100_000; user++) counts[jumpConsistentHash(`user-${user}`, 10)]++;
console.log(`keys per bucket: ${counts.join(", ")}`);
const empty = counts.flatMap((count, bucket) => (count === 0 ? bucket : []));
const isAsRecorded = empty.join() === "0,4,6" && counts[7] > 20_000;
if (!isAsRecorded) console.log("This has changed: buckets 0, 4 and 6 were empty, and bucket 7 had more than 20% of the keys.");
process.exit(isAsRecorded ? 0 : 1);
JS
node check.cjs
