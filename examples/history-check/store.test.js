// Records the operations of concurrent clients in a test, and checks the history for linearizability.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { checkHistory } from "lightcone";

/** The system under test: a register with a cache for each client. Replace it with a client of your own store. */
function createStore({ invalidatesCaches }) {
  let stored = null;
  const caches = new Map();
  return {
    async write(client, value) {
      await setImmediate();
      stored = value;
      if (invalidatesCaches) caches.clear();
      caches.set(client, value);
      return value;
    },
    async read(client) {
      await setImmediate();
      return caches.get(client) ?? stored;
    },
  };
}

/** Runs three clients concurrently and returns their history. */
async function recordHistory(store) {
  const history = [];
  async function call(process, f, value) {
    history.push({ process, type: "invoke", f, value });
    try {
      history.push({ process, type: "ok", f, value: await store[f](process, value) });
    } catch (error) {
      // A write that timed out may still take effect, so its outcome is `info` and not `fail`.
      history.push({ process, type: "info", f, value, error });
    }
  }
  async function runClient(process) {
    await call(process, "write", process);
    for (let i = 0; i < 3; i++) await call(process, "read", null);
  }
  await Promise.all([1, 2, 3].map(runClient));
  return history;
}

await test("the store is linearizable if writes invalidate the caches", async () => {
  const history = await recordHistory(createStore({ invalidatesCaches: true }));
  const { verdict, why } = checkHistory(history, { model: "register", consistency: "linearizable" });
  assert.equal(verdict, "valid", why);
});

await test("stale caches violate linearizability but not sequential consistency", async () => {
  const history = await recordHistory(createStore({ invalidatesCaches: false }));
  assert.equal(checkHistory(history, { consistency: "linearizable" }).verdict, "invalid");
  assert.equal(checkHistory(history, { consistency: "sequential" }).verdict, "valid");
});
