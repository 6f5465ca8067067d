#!/usr/bin/env bash
# In @jupiterone/hierarchical-token-bucket 0.3.1, a busy parent bucket makes its child exceed the child's own limit.
#
# A child allows one call per second with no burst, under a parent that allows 100. The guess was that the child's calls are
# always at least a second apart. They are while the parent is idle. If the parent has a backlog of ten seconds, ten calls of
# the child are scheduled 10 ms apart: each waits for the longer of the two delays, and the child's delays pass in the backlog.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @jupiterone/hierarchical-token-bucket@0.3.1

cat >check.cjs <<'CHECK'
const assert = require("node:assert/strict");
const { HierarchicalTokenBucket } = require("@jupiterone/hierarchical-token-bucket");

// All calls arrive at the same instant.
Date.now = () => 1_000_000;

function schedule(earlierCalls) {
  const parent = new HierarchicalTokenBucket({ maximumCapacity: 100, refillRate: 100 });
  const child = parent.child({ maximumCapacity: 1, refillRate: 1 });
  for (let call = 0; call < earlierCalls; call++) parent.take();
  const delays = Array.from({ length: 10 }, () => Math.round(child.take()));
  return `${delays[0]} to ${delays.at(-1)} ms`;
}

const seen = [schedule(0), schedule(1100)];
console.log(`hierarchical-token-bucket 0.3.1: ten calls from ${seen[0]} (idle parent), from ${seen[1]} (busy parent)`);
assert.deepEqual(seen, ["0 to 9000 ms", "10010 to 10100 ms"]);
CHECK
node check.cjs
# Observed output:
# hierarchical-token-bucket 0.3.1: ten calls from 0 to 9000 ms (idle parent), from 10010 to 10100 ms (busy parent)
