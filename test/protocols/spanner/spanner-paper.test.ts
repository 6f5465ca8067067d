import { describe, expect, it } from "vitest";
import { operationsOf, type ScriptedTransaction, scriptOf } from "../transaction-scripts.ts";
import { outcomesOf, runOf, type Setup } from "./spanner-run.ts";

/** One test for each claim in Corbett et al., OSDI 2012. */

/** Returns the latency of c1's write to x, in milliseconds. */
function writeTook(setup: Setup): number {
  const workload = { script: scriptOf([[100, "c1", ["append", "x", 1]]]) };
  const [write] = operationsOf(runOf({ ...setup, workload }));
  expect(write!.type).toBe("ok");
  return (write!.completeUs! - write!.invokeUs!) / 1000;
}

describe("§4.1.2 commit wait", () => {
  it("delays the response by at least twice the clock uncertainty", () => {
    expect(writeTook({ options: { clockUncertainty: "20ms" } })).toBeGreaterThanOrEqual(40);
    expect(writeTook({ options: { clockUncertainty: "1ms" } })).toBeLessThan(10);
  });

  it("causes the delay: without it, latency is only network and disk time", () => {
    expect(writeTook({ options: { clockUncertainty: "20ms", commitWait: false } })).toBeLessThan(10);
  });

  // n1's clock is ahead and n2's is behind, each by the full uncertainty. c2 reads after c1's write completes.
  const clocks = { n1: { offset: "20ms" }, n2: { offset: "-20ms" } };
  const write: ScriptedTransaction = [100, "c1", ["append", "x", 1]];

  it("makes a commit visible to every transaction that starts after its response (external consistency)", () => {
    const options = { clockUncertainty: "20ms" };
    for (let wait = 0; wait <= 60; wait += 5) {
      const [, read] = outcomesOf([write, [145 + wait, "c2", ["r", "x"]]], { clocks, options });
      expect(read, `after ${wait} ms`).toEqual([[1]]);
    }
  });

  it("is required, or a read that starts after the response can miss the commit", () => {
    const options = { clockUncertainty: "20ms", commitWait: false };
    expect(outcomesOf([write, [110, "c2", ["r", "x"]]], { clocks, options })).toEqual([[], [null]]);
  });

  it("does not help if a clock's error exceeds the uncertainty", () => {
    const options = { clockUncertainty: "2ms" };
    expect(outcomesOf([write, [120, "c2", ["r", "x"]]], { clocks, options })).toEqual([[], [null]]);
  });
});

describe("§4.1.3 reads at a timestamp", () => {
  const both: ScriptedTransaction = [100, "c1", ["append", "x", 1], ["append", "y", 1]];
  const halves = (options: object): string[] => {
    const seen = new Set<string>();
    for (let at = 100; at <= 120; at += 0.5) {
      const [, read] = outcomesOf([both, [at, "c3", ["r", "x"], ["r", "y"]]], { options });
      seen.add(JSON.stringify(read));
    }
    return Array.from(seen).sort();
  };

  it("wait for prepared transactions, so they see all of a transaction's writes or none", () => {
    expect(halves({})).toEqual(["[[1],[1]]", "[null,null]"]);
  });

  it("see partial transactions with the read-past-prepared bug", () => {
    expect(halves({ bug: "read-past-prepared" }).length).toBeGreaterThan(2);
  });

  it("neither wait for nor hold locks", () => {
    const [first, second] = outcomesOf(
      [
        [100, "c1", ["append", "x", 1]],
        [100, "c2", ["r", "x"]],
      ],
      { options: { clockUncertainty: "50ms" } },
    );
    expect([first, second]).toEqual([[], [null]]);
  });
});

describe("§4.2.1 read-write transactions", () => {
  it("read their own uncommitted writes", () => {
    const own: ScriptedTransaction = [
      100,
      "c1",
      ["append", "x", 1],
      ["append", "y", 2],
      ["r", "y"],
      ["r", "x"],
    ];
    expect(outcomesOf([own])).toEqual([[[2], [1]]]);
  });

  it("take read locks, which prevent write skew", () => {
    const outcomes = outcomesOf([
      [100, "c1", ["r", "y"], ["append", "x", 1]],
      [100, "c2", ["r", "x"], ["append", "y", 1]],
      [1000, "c3", ["r", "x"], ["r", "y"]],
    ]);
    expect(outcomes.slice(0, 2)).not.toEqual([[null], [null]]);
    expect(outcomes.slice(0, 2)).toContainEqual([null]);
  });

  it("do not deadlock when they lock two keys in opposite orders (wound-wait)", () => {
    const crossed = Array.from({ length: 6 }, (_, at): ScriptedTransaction => {
      const keys = at % 2 === 0 ? ["x", "y"] : ["y", "x"];
      return [100 + at, `c${(at % 3) + 1}`, ["append", keys[0]!, at], ["append", keys[1]!, at]];
    });
    const outcomes = outcomesOf([...crossed, [2500, "c1", ["r", "x"], ["r", "y"]]]);
    const [x, y] = outcomes.at(-1) as [number[], number[]];
    expect(x.length).toBeGreaterThan(0);
    expect(y).toEqual(x);
    expect(outcomes.slice(0, -1).filter((outcome) => outcome !== "aborted")).toHaveLength(x.length);
  });
});

describe("two-phase commit with crashes", () => {
  const both: ScriptedTransaction = [100, "c1", ["append", "x", 1], ["append", "y", 1]];
  const later: ScriptedTransaction = [2000, "c3", ["r", "x"], ["r", "y"]];
  const workload = { policy: { preset: "failover", timeout: "5s", deadline: "5s" } };

  /**
   * Crashes `node` for 300 ms at each point of the commit, and maps each distinct outcome to a crash time that produces
   * it.
   */
  function outcomesOfCrash(node: string, options: object = {}): Map<string, string> {
    const outcomes = new Map<string, string>();
    for (let at = 100; at <= 130; at += 0.5) {
      const faults = [{ at: `${at}ms`, crash: node, for: "300ms" }];
      const [first, read] = outcomesOf([both, later], { faults, workload, options });
      outcomes.set(JSON.stringify([first, read]), `${at}ms`);
    }
    return outcomes;
  }

  it("is atomic and consistent with the client's response if a participant crashes", () => {
    const outcomes = Array.from(outcomesOfCrash("n2").keys()).sort();
    expect(outcomes).toEqual(['["aborted",[null,null]]', "[[],[[1],[1]]]"]);
  });

  it("loses half of a transaction with the forget-prepared bug", () => {
    const outcomes = Array.from(outcomesOfCrash("n2", { bug: "forget-prepared" }).keys());
    expect(outcomes).toContain("[[],[[1],null]]");
  });

  it("is atomic if the coordinator crashes", () => {
    const outcomes = Array.from(outcomesOfCrash("n1").keys()).sort();
    expect(outcomes).toEqual(['["info",[null,null]]', "[[],[[1],[1]]]"]);
  });

  it("repeats the commit wait if the coordinator restarts quickly", () => {
    const observed = [];
    for (let at = 100; at <= 160; at += 2) {
      const [first, read] = outcomesOf(
        [
          [100, "c1", ["append", "x", 1]],
          [230, "c2", ["r", "x"]],
        ],
        {
          clocks: { n1: { offset: "50ms" }, n2: { offset: "-50ms" } },
          options: { clockUncertainty: "50ms" },
          faults: [{ at: `${at}ms`, crash: "n1", for: "5ms" }],
          workload: { policy: { preset: "failover", timeout: "20ms", deadline: "120ms" } },
        },
      );
      if (Array.isArray(first)) observed.push(read);
    }
    expect(observed.length).toBeGreaterThan(3);
    for (const read of observed) expect(read).toEqual([[1]]);
  });
});

describe("a shard", () => {
  it("stores only the keys that it owns, by letter or by hash", () => {
    const keys = ["x", "y", "z", "k1", "k2", "k3"];
    for (const placement of ["letter", "hash"]) {
      const script = scriptOf(
        keys.map((key, at): ScriptedTransaction => [100 + at, "c1", ["append", key, at]]),
      );
      const { nodes } = runOf({ options: { placement }, workload: { script } }).cluster;
      const held = nodes.map(({ program, state }) => program.store?.contents?.(state) ?? new Map());
      for (const key of keys) {
        const holders = [0, 1, 2].filter((node) => held[node]!.has(key));
        expect(holders, `${key} by ${placement}`).toHaveLength(1);
        const keepers = [0, 1, 2].filter((node) =>
          nodes[node]!.program.store!.ownsKey!(nodes[node]!.state, key),
        );
        expect(keepers).toEqual(holders);
      }
    }
  });
});
