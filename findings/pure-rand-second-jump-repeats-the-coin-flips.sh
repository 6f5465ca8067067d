#!/usr/bin/env bash
# In pure-rand 8.4.2, one jump of congruential32 inverts every coin flip, and a second jump repeats the original flips.
#
# The README recommends jumps over separate seeds for independent simulations; its example uses xoroshiro128plus. The guess that
# congruential32 would instead give mirrored flips came from reading the source, and it was right.
#
# A flip, `uniformInt(generator, 0, 1)`, is bit 16 of the 32-bit state. That bit is inverted every 2^16 steps of the recurrence,
# and a jump is an odd multiple of that distance. Ten replications made by jumping thus hold two sequences of flips, and their
# share of heads always averages exactly one half. With xoroshiro128plus, all ten sequences differ.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund pure-rand@8.4.2

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import { uniformInt } from "pure-rand/distribution/uniformInt";
import { congruential32 } from "pure-rand/generator/congruential32";
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";

function replicate(generator) {
  return Array.from({ length: 10 }, () => {
    const stream = generator.clone();
    generator.jump();
    return Array.from({ length: 10_000 }, () => uniformInt(stream, 0, 1));
  });
}

const seen = Object.entries({ congruential32, xoroshiro128plus }).map(([name, create]) => {
  const runs = replicate(create(42));
  const [one, two] = [1, 2].map((jumps) => runs[jumps].filter((flip, index) => flip === runs[0][index]).length);
  const distinct = new Set(runs.map((flips) => flips.join(""))).size;
  console.log(`pure-rand 8.4.2, ${name}: ${distinct} distinct runs of 10`);
  console.log(`  of 10,000 flips, ${one} match the first run after one jump and ${two} after two`);
  return { distinct, one, two };
});
assert.deepEqual(seen[0], { distinct: 2, one: 0, two: 10_000 });
assert.equal(seen[1].distinct, 10);
for (const matches of [seen[1].one, seen[1].two]) assert.ok(Math.abs(matches - 5000) < 200);
JS
node check.mjs
# Observed output:
# pure-rand 8.4.2, congruential32: 2 distinct runs of 10
#   of 10,000 flips, 0 match the first run after one jump and 10000 after two
# pure-rand 8.4.2, xoroshiro128plus: 10 distinct runs of 10
#   of 10,000 flips, 4891 match the first run after one jump and 4930 after two
