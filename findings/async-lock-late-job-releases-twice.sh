#!/usr/bin/env bash
# In async-lock 1.5.0, each job that returns after its `maxExecutionTime` lets one more job hold the lock at the same time.
#
# Guess, from reading the source: such a job releases the lock twice. It held.
#
# The README says only that the late job's caller gets an error. The lock passes to the next waiter at the limit, and again when the job
# returns, although another job holds it by then. The extra holder passes the lock on in turn, so the effect lasts through the backlog.
# Among 40 queued jobs that all meet the limit, the peak concurrency is 2 after one late return and 4 after three, and none of them gets
# an error. If the three late jobs never return, it is 1.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund --ignore-scripts async-lock@1.5.0

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import { setImmediate as nextTurn } from "node:timers/promises";
import AsyncLock from "async-lock";

/** Returns the peak concurrency among short jobs that queue behind `lateCount` jobs that exceed the limit. */
async function peakConcurrency(lateCount, doReturn) {
  const lock = new AsyncLock({ maxExecutionTime: 500 });
  const finishers = [];
  const late = Array.from({ length: lateCount }, () =>
    assert.rejects(
      lock.acquire("account", () => new Promise((finish) => finishers.push(finish))),
      /Maximum execution time/,
    ),
  );
  let running = 0;
  let peak = 0;
  const short = Array.from({ length: 40 }, () =>
    lock.acquire("account", async () => {
      peak = Math.max(peak, ++running);
      await nextTurn();
      running--;
    }),
  );
  await Promise.all(late);
  if (doReturn) for (const finish of finishers) finish();
  await Promise.all(short);
  return peak;
}

const seen = {
  "three late jobs never return": await peakConcurrency(3, false),
  "one late job returns": await peakConcurrency(1, true),
  "three late jobs return": await peakConcurrency(3, true),
};
for (const [name, peak] of Object.entries(seen)) console.log(`async-lock 1.5.0, ${name}: peak concurrency ${peak}`);
assert.deepEqual(Object.values(seen), [1, 2, 4]);
JS
node check.mjs
