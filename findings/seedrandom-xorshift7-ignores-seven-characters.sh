#!/usr/bin/env bash
# In seedrandom 3.0.5, xorshift7 ignores the first seven characters of a string seed, so "0" to "999" all give the same stream.
#
# Guess, from a recollection of the documentation and before reading the source: each of the package's alternative generators
# resumes from its saved state. They all did, but a count of distinct first draws in the same trial showed the collisions.
#
# The source explains them. Each character is added to the next word of the state, which does not exist yet for the first seven
# characters. The sum is NaN, and the shift that follows turns it into 0. Replications with seeds read from a command line, or
# with a run number as a prefix, are therefore copies of one another. Integer seeds and the other five generators are unaffected.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund seedrandom@3.0.5

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import seedrandom from "seedrandom";

// Streams are compared by their first 20 draws.
function countStreams(name, seedOf) {
  const streams = Array.from({ length: 1000 }, (_, run) => {
    const next = seedrandom[name](seedOf(run));
    return Array.from({ length: 20 }, () => next()).join();
  });
  return new Set(streams).size;
}

const families = [(run) => run, (run) => `${run}`, (run) => `${String(run).padStart(7, "0")}/network`];
console.log('seedrandom 3.0.5, distinct streams from 1,000 seeds such as 7, "7", and "0000007/network":');
for (const name of ["xorshift7", "alea", "tychei", "xor128", "xor4096", "xorwow"]) {
  const counts = families.map((seedOf) => countStreams(name, seedOf));
  console.log(`  ${name}: ${counts.join(", ")}`);
  assert.deepEqual(counts, name === "xorshift7" ? [1000, 1, 1] : [1000, 1000, 1000]);
}
JS
node check.mjs
# Observed output:
# seedrandom 3.0.5, distinct streams from 1,000 seeds such as 7, "7", and "0000007/network":
#   xorshift7: 1000, 1, 1
#   alea: 1000, 1000, 1000
#   tychei: 1000, 1000, 1000
#   xor128: 1000, 1000, 1000
#   xor4096: 1000, 1000, 1000
#   xorwow: 1000, 1000, 1000
