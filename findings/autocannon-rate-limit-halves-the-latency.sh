#!/usr/bin/env bash
# With a rate limit, autocannon 9.0.0 reports half the latency of a server that keeps up.
#
# Guess: a server that always takes 200 ms has a median latency of 200 ms, with or without a rate limit.
#
# With `overallRate` (-R), autocannon corrects for coordinated omission. At 2 requests per second the expected interval is 500 ms, so a
# response after 200 ms needs no correction. autocannon instead adds one sample for every millisecond below the measured latency.
# Seen for 8 requests: 1,620 samples, a minimum of 1 ms and a median of 102 ms. Without the rate limit, or with
# `ignoreCoordinatedOmission`, there are 8 samples and the median is about 200 ms.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund --ignore-scripts autocannon@9.0.0

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import autocannon from "autocannon";

const server = createServer((_, response) => setTimeout(() => response.end("ok"), 200));
await once(server.listen(0, "127.0.0.1"), "listening");
const url = `http://127.0.0.1:${server.address().port}`;

async function measure(options) {
  const { latency } = await autocannon({ url, connections: 1, amount: 8, ...options });
  console.log(options, `${latency.totalCount} samples, minimum ${latency.min} ms, median ${latency.p50} ms`);
  return latency;
}

for (const options of [{}, { overallRate: 2, ignoreCoordinatedOmission: true }]) {
  const { totalCount, min } = await measure(options);
  assert.equal(totalCount, 8);
  assert.ok(min >= 195);
}
const { totalCount, min, p50 } = await measure({ overallRate: 2 });
assert.ok(totalCount > 1500);
assert.equal(min, 1);
assert.ok(p50 < 150);
server.close();
JS
node check.mjs
