#!/usr/bin/env bash
# bayesian-changepoint 1.0.1 analyzes only the first 1,000 values of a series by default.
#
# `exec` splits its input into chunks of `chunkSize` values but reads the first chunk on every pass, while still advancing
# the reported indexes. In a series of 2,000 values, a step at index 1,500 is missed, and a step at index 500 is reported
# a second time at 1,500, where nothing changes. Both results are correct when the whole series fits in one chunk.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund bayesian-changepoint@1.0.1

cat >check.cjs <<'JS'
const Detector = require("bayesian-changepoint").default;

/** Detects changes in 2,000 values of uniform noise whose level rises by 10 at index `step`. */
function detect(step, chunkSize) {
  let state = 1;
  const noise = () => (state = (state * 48271) % 2147483647) / 2147483647;
  const detector = new Detector({ breakpointVerifier: () => true, chunkSize });
  detector.exec(Array.from({ length: 2000 }, (_, i) => noise() + (i >= step ? 10 : 0)));
  const indexes = detector.breakPoints().map((point) => point.index);
  return indexes.join(", ") || "none";
}

console.log("bayesian-changepoint 1.0.1, 2,000 values with one step:");
for (const [step, chunkSize, recorded] of [
  [500, undefined, "500, 1500"],
  [1500, undefined, "none"],
  [500, 2000, "500"],
  [1500, 2000, "1500"],
]) {
  const found = detect(step, chunkSize);
  console.log(`  step at ${step}, chunk size ${chunkSize ?? "default"}: ${found}`);
  if (found !== recorded) {
    console.log(`This has changed: the recorded result is ${recorded}.`);
    process.exitCode = 1;
  }
}
JS
node check.cjs
# Observed output:
# bayesian-changepoint 1.0.1, 2,000 values with one step:
#   step at 500, chunk size default: 500, 1500
#   step at 1500, chunk size default: none
#   step at 500, chunk size 2000: 500
#   step at 1500, chunk size 2000: 1500
