#!/usr/bin/env bash
# In measured-core 2.0.0, the `tickInterval` option of a meter scales the reported throughput.
#
# Guess, from reading the source: an interval of 1 second reports five times the real rate. It held.
#
# The option is documented as the update interval of the moving averages. The averages divide their counts by it, but the timer always fires
# every 5 seconds. After an hour of 100 requests per second, the one-minute rate is 500 with an interval of 1 second, 100 with the default
# of 5 seconds, and 50 with 10 seconds. The mean rate in the same report is 100 each time.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund measured-core@2.0.0

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import { mock } from "node:test";
import measured from "measured-core";

mock.timers.enable({ apis: ["setInterval", "Date"] });
const seen = [1000, 5000, 10_000].map((tickInterval) => {
  const meter = new measured.Meter({ tickInterval, getTime: () => Date.now() });
  for (let second = 0; second < 3600; second++) {
    meter.mark(100);
    mock.timers.tick(1000);
  }
  const report = meter.toJSON();
  meter.end();
  const [mean, oneMinute] = [report.mean, report["1MinuteRate"]].map(Math.round);
  console.log(`measured-core 2.0.0, tickInterval ${tickInterval}: mean rate ${mean}, one-minute rate ${oneMinute}`);
  return [mean, oneMinute];
});
assert.deepEqual(seen, [[100, 500], [100, 100], [100, 50]]);
JS
node --no-warnings check.mjs
