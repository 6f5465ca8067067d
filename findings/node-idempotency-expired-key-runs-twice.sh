#!/usr/bin/env bash
# @node-idempotency/core 1.0.11 with its memory adapter 1.0.2 runs a request twice when its key has been used before and has expired.
#
# While a request is in progress, a retry with the same idempotency key is refused with REQUEST_IN_PROGRESS. The guess is that an expired key
# behaves like a new one. Instead, the adapter ignores expiry when it reserves a key and applies it when it reads one. The first request after
# the expiry therefore fails to reserve the key, finds no saved response, and runs without a reservation. Its retry reserves the key and runs
# too. A request and two overlapping retries cause 1 execution with a new key and 2 with an expired key.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @node-idempotency/core@1.0.11 @node-idempotency/storage-adapter-memory@1.0.2

cat >check.mjs <<'JS'
import { setTimeout as sleep } from "node:timers/promises";
import { Idempotency } from "@node-idempotency/core";
import { MemoryStorageAdapter } from "@node-idempotency/storage-adapter-memory";

const TTL = 1000;
const idempotency = new Idempotency(new MemoryStorageAdapter(), { cacheTTLMS: TTL });
const request = { method: "POST", path: "/reports", headers: { "idempotency-key": "refresh" }, body: { report: 1 } };

/** Sends a request and two retries, one after another, before any of them has a response. */
async function round(label) {
  const outcomes = [];
  for (let attempt = 0; attempt < 3; attempt++) {
    outcomes.push(await idempotency.onRequest(request).then((saved) => (saved ? "replayed" : "runs"), (error) => error.code));
  }
  await idempotency.onResponse(request, { body: "done" });
  console.log(`  ${label}: ${outcomes.join(", ")}`);
  return outcomes.join();
}

console.log("@node-idempotency/core 1.0.11, memory adapter 1.0.2, a request and two overlapping retries:");
const fresh = await round("new key");
await sleep(TTL + 200);
const expired = await round("expired key");
const isAsRecorded = fresh === "runs,REQUEST_IN_PROGRESS,REQUEST_IN_PROGRESS" && expired === "runs,runs,REQUEST_IN_PROGRESS";
if (!isAsRecorded) console.log("This has changed: one attempt ran with a new key, and two ran with an expired key.");
process.exit(isAsRecorded ? 0 : 1);
JS
node check.mjs
