#!/usr/bin/env bash
# In cockatiel 4.0.0, a `SamplingBreaker` with a duration of 10 seconds bases its decision on calls that are hours old.
#
# Guess, from reading the source: a pause does not empty the window. It held.
#
# The window is a ring of buckets, and a call advances it by at most one bucket, regardless of the elapsed time. With a threshold of 50% and
# a minimum of 1 request per second, a new breaker opens at the 10th failure of an outage. After 1,000 successes and an idle hour, it opens
# at the 901st. The minimum rate does not protect a quiet service either: two failed calls per hour open the breaker at the 10th call.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund cockatiel@4.0.0

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import { CircuitState, SamplingBreaker, circuitBreaker, handleAll } from "cockatiel";

const hour = 3_600_000;
let now = 1e12;
Date.now = () => now;

async function failuresUntilOpen(earlierSuccesses, pauseAfter) {
  const breaker = new SamplingBreaker({ threshold: 0.5, duration: 10_000, minimumRps: 1 });
  const policy = circuitBreaker(handleAll, { halfOpenAfter: 10_000, breaker });
  for (let i = 0; i < earlierSuccesses; i++) await policy.execute(() => "ok");
  now += hour;
  let failures = 0;
  while (policy.state === CircuitState.Closed && failures < 5000) {
    await policy.execute(() => Promise.reject(new Error("unavailable"))).catch(() => {});
    now += pauseAfter(++failures);
  }
  return failures;
}

const seen = {
  "outage, new breaker": await failuresUntilOpen(0, () => 10),
  "outage, 1,000 successes an hour earlier": await failuresUntilOpen(1000, () => 10),
  "two calls per hour": await failuresUntilOpen(0, (call) => (call % 2 ? 10 : hour)),
};
for (const [name, failures] of Object.entries(seen)) console.log(`cockatiel 4.0.0, ${name}: opens at failure ${failures}`);
assert.deepEqual(Object.values(seen), [10, 901, 10]);
JS
node --no-warnings check.mjs
