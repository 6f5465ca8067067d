#!/usr/bin/env bash
# adaptive-accrual-failure-detector never suspects a node that crashes after its first heartbeat.
#
# The guess was that the failure probability, documented as a number from 0 to 1, eventually reaches 1 after any silence. It is the
# fraction of past heartbeat intervals that the silence has exceeded. After one heartbeat there is no interval, so the result is
# NaN and `checkFailure` stays false. A node that crashes just after startup therefore remains a member.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund adaptive-accrual-failure-detector@1.0.0

cat >check.cjs <<'JS'
const { FailureDetector } = require("adaptive-accrual-failure-detector");

const DAY_MS = 86_400_000;

function afterOneSilentDay(heartbeatsMs) {
  const detector = new FailureDetector();
  for (const timeMs of heartbeatsMs) detector.registerHeartbeat(timeMs);
  return `probability ${detector.calculateFailureProbability(DAY_MS)}, failed: ${detector.checkFailure(DAY_MS)}`;
}

const found = [[1000], [1000, 2000]].map(afterOneSilentDay);
console.log("adaptive-accrual-failure-detector 1.0.0, after a day without heartbeats:");
console.log(`  one heartbeat before: ${found[0]}\n  two heartbeats before: ${found[1]}`);
const recorded = "probability NaN, failed: false; probability 1, failed: true";
if (found.join("; ") !== recorded) {
  console.log(`This has changed: it was ${recorded}.`);
  process.exit(1);
}
JS
node check.cjs
