#!/usr/bin/env bash
# bee-queue 2.0.0 recovers a stalled job much later when it checks for stalled jobs slightly more often.
#
# Its README puts the longest delay at roughly `stallInterval + interval` and recommends an `interval` equal to or slightly below
# `stallInterval`. The guess is that this bound holds. However, a check does nothing until `stallInterval` has passed since the last
# effective one, so a slightly shorter interval wastes every second check. Recovery takes two effective checks: one to list the job and one
# to requeue it. With a `stallInterval` of 1,000 ms, a job abandoned just after a check returns after about 2,200 ms with an interval of
# 1,100 ms (bound: 2,100 ms) and after about 3,600 ms with an interval of 900 ms (bound: 1,900 ms).
set -euo pipefail

folder=$(mktemp -d)
server=
trap '[ -z "$server" ] || { kill "$server"; wait; }; rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund --ignore-scripts bee-queue@2.0.0
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge valkey-server=9.1.0 >/dev/null
env/bin/valkey-server --port 0 --unixsocket "$folder/socket" --save "" >/dev/null &
server=$!
for _ in $(seq 100); do [ -S socket ] && break; sleep 0.1; done

cat >check.mjs <<'JS'
import { once } from "node:events";
import Queue from "bee-queue";

const settings = { redis: { path: "socket" }, stallInterval: 1000 };

/** Abandons a job just after the first check and returns the time until a later check requeues it. */
async function measure(interval) {
  const monitor = new Queue(`every-${interval}`, { ...settings, isWorker: false });
  const worker = new Queue(`every-${interval}`, settings);
  await Promise.all([monitor.ready(), worker.ready()]);
  await monitor.checkStalledJobs(interval);
  await monitor.createJob({}).save();
  await new Promise((started) => worker.process(() => new Promise(() => started())));
  // Closing times out with the job unfinished, and the worker's heartbeats stop.
  await worker.close(1).catch(() => {});
  const abandoned = performance.now();
  await once(monitor, "stalled");
  const delay = Math.round(performance.now() - abandoned);
  await monitor.close();
  console.log(`  interval ${interval} ms: requeued after ${delay} ms, documented bound about ${settings.stallInterval + interval} ms`);
  return delay;
}

console.log("bee-queue 2.0.0, stallInterval 1000 ms:");
const rarer = await measure(1100);
const recommended = await measure(900);
const isAsRecorded = rarer < 2700 && recommended > 3100;
if (!isAsRecorded) console.log("This has changed: the delay was about 2200 ms with an interval of 1100 ms and about 3600 ms with 900 ms.");
process.exit(isAsRecorded ? 0 : 1);
JS
timeout 60 node check.mjs
