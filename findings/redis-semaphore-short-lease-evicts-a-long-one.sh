#!/usr/bin/env bash
# In redis-semaphore 5.8.0, a client with a short `lockTimeout` takes a `Semaphore` from a holder whose longer lease is still valid.
#
# Guess, from reading the source: a client expires the other holders by its own timeout. It held.
#
# The README defines `lockTimeout` for `Mutex` as the time until the lock is released automatically, uses different values on one key in
# its examples, and gives `Semaphore` the same options. However, a semaphore stores when a lease began instead of when it ends. One second
# into a 60-second lease, a client with a 500 ms timeout is refused by a `Mutex` but admitted by a `Semaphore` with a limit of 1. The first
# holder still reports `isAcquired`, because it learns of the loss only at its next renewal.
set -euo pipefail

folder=$(mktemp -d)
server=
trap '[ -z "$server" ] || { kill "$server"; wait; }; rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund --ignore-scripts redis-semaphore@5.8.0 ioredis@5.11.1
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge valkey-server=9.1.0 >/dev/null
env/bin/valkey-server --port 0 --unixsocket "$folder/socket" --save "" >/dev/null &
server=$!
for _ in $(seq 100); do [ -S socket ] && break; sleep 0.1; done

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import Redis from "ioredis";
import { Mutex, Semaphore } from "redis-semaphore";

const client = new Redis({ path: "socket" });
const mutex = (options) => new Mutex(client, "report", options);
const semaphore = (options) => new Semaphore(client, "report", 1, options);

async function countHolders(createLock, secondTimeout) {
  const first = createLock({ lockTimeout: 60_000 });
  const second = createLock({ lockTimeout: secondTimeout, acquireAttemptsLimit: 1 });
  await first.acquire();
  await sleep(1000);
  await second.tryAcquire();
  const holders = [first, second].filter((lock) => lock.isAcquired).length;
  console.log(`redis-semaphore 5.8.0, ${createLock.name}, timeouts of 60000 and ${secondTimeout} ms: ${holders} holding`);
  await second.release();
  await first.release();
  return holders;
}

const seen = [await countHolders(mutex, 500), await countHolders(semaphore, 60_000), await countHolders(semaphore, 500)];
client.disconnect();
assert.deepEqual(seen, [1, 1, 2]);
JS
timeout 60 node check.mjs
