#!/usr/bin/env bash
# In seedrandom 3.0.5, Alea gives nearly equal first draws for some families of seeds that differ only in their last character.
#
# Guess: seeds such as "7/timer:n1" to "7/timer:n4" give independent streams, because Alea hashes its seed. That is what a user would
# expect, and it is wrong. The effect was first noticed as an excess of split votes in simulated elections.
#
# Four independent uniform numbers lie within 0.001 of each other about 4 times in a billion. With Alea, that happens for 17 of
# 100,000 prefixes; the default generator, ARC4, has no such prefix. Hashing each seed first avoids it.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund seedrandom@3.0.5

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import seedrandom from "seedrandom";

const generators = {
  alea: (seed) => seedrandom.alea(seed),
  arc4: (seed) => seedrandom(seed),
  "alea of SHA-1": (seed) => seedrandom.alea(createHash("sha1").update(seed).digest("hex")),
};
const counts = Object.entries(generators).map(([name, create]) => {
  let count = 0;
  for (let prefix = 0; prefix < 100_000; prefix++) {
    const draws = [1, 2, 3, 4].map((node) => create(`${prefix}/timer:n${node}`)());
    if (Math.max(...draws) - Math.min(...draws) < 0.001) count++;
  }
  console.log(`seedrandom 3.0.5, ${name}: ${count} of 100,000 prefixes have four first draws within 0.001`);
  return count;
});
assert.deepEqual(counts, [17, 0, 0]);
JS
node check.mjs
