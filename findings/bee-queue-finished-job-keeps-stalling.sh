#!/usr/bin/env bash
# With `removeOnSuccess`, bee-queue 2.0.0 keeps counting a finished job and reports it as stalled again and again.
#
# A worker that pauses for too long has its job requeued, and at-least-once delivery lets the job run twice. The guess is that the queue
# is empty afterward. Instead, when the slow worker succeeds, it deletes the job's data and leaves the requeued ID. The next fetch moves
# that ID to the active list, finds no data, and leaves it there, so the stall check requeues it, and the cycle repeats. By default, the job
# runs twice, stalls once, and leaves nothing. With `removeOnSuccess`, it runs once and has stalled 6 times after 10 more checks, and
# `checkHealth` reports 1 active job that `getJobs` cannot list.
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
import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import Queue from "bee-queue";

const STALL_INTERVAL = 200;

async function run(removeOnSuccess) {
  const queue = new Queue(`remove-${removeOnSuccess}`, { redis: { path: "socket" }, stallInterval: STALL_INTERVAL, removeOnSuccess });
  let runs = 0;
  let stalls = 0;
  queue.on("stalled", () => stalls++);
  await queue.createJob({}).save();
  await new Promise((finished) => {
    queue.once("succeeded", finished);
    queue.process(async () => {
      if (++runs > 1) return;
      await sleep(20); // Lets the first heartbeat go out.
      // The first run blocks its event loop until a monitor in another process has seen the job stall.
      execFileSync(process.execPath, ["monitor.mjs", queue.name, String(STALL_INTERVAL)], { timeout: 20_000 });
      stalls++;
    });
  });
  for (let check = 0; check < 10; check++) {
    await sleep(STALL_INTERVAL + 50);
    await queue.checkStalledJobs();
  }
  await sleep(STALL_INTERVAL);
  const { active } = await queue.checkHealth();
  const listed = (await queue.getJobs("active")).length;
  await queue.close();
  const outcome = `runs ${runs}, stalls ${stalls}, active ${active}, listed as active ${listed}`;
  console.log(`  removeOnSuccess ${removeOnSuccess}: ${outcome}`);
  return outcome;
}

console.log("bee-queue 2.0.0, one job that succeeds after it was requeued, then 10 more checks:");
const found = [await run(false), await run(true)];
const recorded = ["runs 2, stalls 1, active 0, listed as active 0", "runs 1, stalls 6, active 1, listed as active 0"];
const isAsRecorded = found.join() === recorded.join();
if (!isAsRecorded) console.log(`This has changed: it was "${recorded[0]}" and "${recorded[1]}".`);
process.exit(isAsRecorded ? 0 : 1);
JS
cat >monitor.mjs <<'JS'
import { once } from "node:events";
import Queue from "bee-queue";

const queue = new Queue(process.argv[2], { redis: { path: "socket" }, stallInterval: Number(process.argv[3]), isWorker: false });
queue.checkStalledJobs(50);
await once(queue, "stalled");
process.exit();
JS
timeout 60 node check.mjs
