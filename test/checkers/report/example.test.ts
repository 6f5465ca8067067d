import { readFileSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { checkHistory, type HistoryEntry } from "../../../src/index.ts";

const held = new Map<string, number>();
/** The store under test in the example. */
const store = {
  set: async (key: string, value: number) => {
    await setImmediate();
    held.set(key, value);
  },
  get: async (key: string) => {
    await setImmediate();
    return held.get(key);
  },
};

// From here to the end this is the example in docs/checking-histories.md.
const history: HistoryEntry[] = [];

/** Calls the store for one client, and records the invocation and its outcome. */
async function record(process: string, f: string, value: unknown, call: () => Promise<unknown>) {
  history.push({ process, type: "invoke", f, value });
  try {
    const result = await call();
    history.push({ process, type: "ok", f, value: result ?? value });
  } catch (error) {
    history.push({ process, type: "info", f, value, error: String(error) });
  }
}

test("the store is linearizable", async () => {
  const writer = async (name: string, value: number) => {
    await record(name, "write", value, () => store.set("x", value));
    await record(name, "read", null, () => store.get("x"));
  };
  await Promise.all([writer("alice", 1), writer("bob", 2), writer("carol", 3)]);

  const { verdict, why } = checkHistory(history, { model: "register", consistency: "linearizable" });
  expect(verdict, why).toBe("valid");
});
// Here the example ends.

test("the example in docs/checking-histories.md matches the code above", () => {
  const own = readFileSync("test/checkers/report/example.test.ts", "utf8");
  const [, example] = /checking-histories\.md\.\n([^]*?)\/\/ Here the example ends/.exec(own)!;
  expect(history).toHaveLength(12);
  expect(readFileSync("docs/checking-histories.md", "utf8")).toContain(example);
});
