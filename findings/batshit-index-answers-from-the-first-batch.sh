#!/usr/bin/env bash
# In @yornaath/batshit 0.14.0, a request batcher with `keyResolver("id", { indexed: true })` answers every request from its first batch.
#
# Guess, from reading the source: the index is built once per resolver, not once per batch. It held.
#
# The README presents the option as a speedup for large batches. Later batches are still fetched, but their responses are discarded. The
# first batch asks for item 1 at revision 1, and the second for items 1 and 2 at revision 2. Without the option, the second batch yields
# revisions 2 and 2. With it, item 1 is stale at revision 1 and item 2 is undefined.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund --ignore-scripts @yornaath/batshit@0.14.0

cat >check.cjs <<'JS'
const assert = require("node:assert/strict");
const { create, keyResolver } = require("@yornaath/batshit");

async function secondBatch(indexed) {
  let fetches = 0;
  const batcher = create({
    async fetcher(ids) {
      const revision = ++fetches;
      return ids.map((id) => ({ id, revision }));
    },
    resolver: keyResolver("id", { indexed }),
  });
  await batcher.fetch(1);
  const items = await Promise.all([batcher.fetch(1), batcher.fetch(2)]);
  const seen = { fetches, revisions: items.map((item) => item?.revision) };
  console.log(`@yornaath/batshit 0.14.0, indexed ${indexed}:`, seen);
  return seen;
}

(async () => {
  assert.deepEqual(await secondBatch(false), { fetches: 2, revisions: [2, 2] });
  assert.deepEqual(await secondBatch(true), { fetches: 2, revisions: [1, undefined] });
})();
JS
node check.cjs
