#!/usr/bin/env bash
# In zipkin 0.22.0, a `CountingSampler` with any rate above 50% samples every trace, and one of 40% samples half.
#
# Guess: rates that are not the inverse of a whole number are off. It held.
#
# The sampler takes every nth trace, with n rounded down from the inverse of the rate. A request rate that is computed by dividing
# the number of traces by the configured rate is then too high, by 67% for a rate of 0.6.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund zipkin@0.22.0

cat >check.cjs <<'JS'
const assert = require("node:assert/strict");
const { option, sampler } = require("zipkin");

const seen = [0.1, 0.3, 0.4, 0.6, 0.9].map((rate) => {
  const counting = new sampler.CountingSampler(rate);
  let sampled = 0;
  for (let i = 0; i < 6000; i++) counting.shouldSample({ sampled: option.None }).ifPresent((yes) => (sampled += yes));
  console.log(`zipkin 0.22.0, rate ${rate}: ${sampled} of 6000 traces sampled`);
  return sampled;
});
assert.deepEqual(seen, [600, 2000, 3000, 6000, 6000]);
JS
node check.cjs
