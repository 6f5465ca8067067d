#!/usr/bin/env bash
# In redis-semaphore 5.8.0, a `RedlockSemaphore` with a limit of 2 on three servers has 3 holders at once.
#
# Guess, from reading the source: majorities that overlap in pairs protect a mutex but not a counting semaphore. It held.
#
# The README describes the limit as the maximum simultaneous use. Each server enforces it separately and a holder needs two servers, so
# the six slots fit three holders. It is enough that the first two clients each miss a different server while they acquire. No server
# loses data and no lease expires. After every connection is restored, all three holders keep renewing their leases and none is told of
# a loss. Without the two connection failures, the third client is refused.
set -euo pipefail

folder=$(mktemp -d)
servers=()
trap '[ ${#servers[@]} -eq 0 ] || { kill "${servers[@]}"; wait; }; rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund --ignore-scripts redis-semaphore@5.8.0 ioredis@5.11.1
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge valkey-server=9.1.0 >/dev/null
for name in a b c; do
  env/bin/valkey-server --port 0 --unixsocket "$folder/$name" --save "" >/dev/null &
  servers+=($!)
  for _ in $(seq 100); do [ -S "$name" ] && break; sleep 0.1; done
done

cat >check.mjs <<'JS'
import assert from "node:assert/strict";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import Redis from "ioredis";
import { RedlockSemaphore } from "redis-semaphore";

const options = { lockTimeout: 3000, refreshInterval: 300, acquireAttemptsLimit: 1 };

/** Runs one client per entry, which names the server that it cannot reach at first, and counts the holders after a full lease period. */
async function countHolders(key, unreachable) {
  const semaphores = [];
  const connections = [];
  for (const missed of unreachable) {
    const clients = ["a", "b", "c"].map((path) => new Redis({ path }));
    connections.push(...clients);
    await Promise.all(clients.map((client) => client.ping()));
    const broken = clients.find((client) => client.options.path === missed);
    if (broken) {
      broken.disconnect();
      await once(broken, "end");
    }
    const semaphore = new RedlockSemaphore(clients, key, 2, options);
    semaphores.push(semaphore);
    await semaphore.tryAcquire();
  }
  // Renewal would fill the missed slot, so the connections stay down until every client has tried.
  await Promise.all(connections.filter((client) => client.status === "end").map((client) => client.connect()));
  await sleep(options.lockTimeout + 500);
  const holders = semaphores.filter((semaphore) => semaphore.isAcquired).length;
  console.log(`redis-semaphore 5.8.0, limit 2, ${key}: ${holders} holders`);
  for (const semaphore of semaphores) await semaphore.release();
  for (const client of connections) client.disconnect();
  return holders;
}

assert.equal(await countHolders("no failures", [null, null, null]), 2);
assert.equal(await countHolders("two connection failures", ["a", "b", null]), 3);
JS
timeout 60 node check.mjs
