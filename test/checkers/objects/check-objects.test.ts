import { describe, expect, it } from "vitest";
import { checkLevels, models, OBJECT_LEVELS } from "../../../src/checkers/index.ts";
import { toOperations } from "../../../src/history/index.ts";
import { entriesOf } from "../entries.ts";

function checkText(model: string, text: string, options = {}): ReturnType<typeof checkLevels>["results"] {
  return checkLevels(toOperations(entriesOf(text, "x")), models[model]!, "all", options).results;
}

const FORK = `0 invoke write 1
  0 ok write 1
  1 invoke write 2
  1 ok write 2
  0 invoke read
  0 ok read 2
  1 invoke read
  1 ok read 1`;

describe("consistency models for single operations", () => {
  it("name the callers, values, pattern and relations of a violation", () => {
    const { "causal-convergence": converged, causal } = checkText("register", FORK, {
      callerOf: ({ process }: { process: number }) => `c${process}`,
    });
    expect(causal).toMatchObject({ verdict: "valid" });
    expect(converged!.why).toMatch(
      /^read x = 2 by c0 requires write x 1 by c0 to precede write x 2 by c1, and /,
    );
    expect(converged!.witness).toMatchObject({ pattern: "CyclicCF", operations: { length: 4 } });
    expect(new Set(converged!.witness!.relations.map(({ kind }) => kind))).toEqual(
      new Set(["process order", "reads from", "write order"]),
    );
  });

  it("call an edge from a read to a later write an anti-dependency", () => {
    const steps = [
      [0, "write", "x", 1],
      [0, "read", "y", null],
      [1, "write", "y", 2],
      [1, "read", "x", null],
    ] as const;
    const entries = steps.flatMap(([process, f, key, value]) =>
      (["invoke", "ok"] as const).map((type) => ({ process, type, f, key, value })),
    );
    const { sequential } = checkLevels(toOperations(entries), models["register"]!, "all").results;
    const kinds = sequential!.witness!.relations.map(({ kind }) => kind);
    expect(kinds.sort()).toEqual(["process order", "process order", "rw", "rw"]);
  });

  it.each([
    ["read-your-writes", "1 write 1; 0 read 1; 0 write 2; 0 read 1", 4],
    ["read-your-writes", "1 write 1; 0 cas [1,2]; 0 read 1", 3],
    ["monotonic-writes", "0 write 1; 0 write 2; 1 read 2; 1 read 1", 4],
  ])("%s finds the violation in %s", (name, steps, size) => {
    const text = steps
      .split("; ")
      .map((step) => {
        const [process, f, value] = step.split(" ");
        return `${process} invoke ${f} ${f === "read" ? "" : value}\n${process} ok ${f} ${value}`;
      })
      .join("\n");
    const results = checkText("cas-register", text);
    expect(results[name]).toMatchObject({ verdict: "invalid", witness: { operations: { length: size } } });
    expect(results["causal"]!.verdict).toBe("invalid");
    expect(results["pram"]!.verdict).toBe("invalid");
  });

  it("read-your-writes detects a read that lacks the reader's own append", () => {
    const { "read-your-writes": result } = checkText(
      "kv",
      `1 invoke put "a"\n1 ok put "a"\n0 invoke get\n0 ok get "a"
      0 invoke append "b"\n0 ok append "b"\n0 invoke get\n0 ok get "a"`,
    );
    expect(result!.verdict).toBe("invalid");
  });

  it("report the stronger model that implies them", () => {
    const results = checkText("register", "0 invoke write 1\n0 ok write 1\n0 invoke read\n0 ok read 1");
    expect(results["linearizable"]!.follows).toBeUndefined();
    expect(results["pram"]).toMatchObject({ verdict: "valid", follows: "linearizable" });
  });

  it("are unknown, with an explanation, if a read returns siblings", () => {
    const results = checkText("register", `${FORK}\n2 invoke read\n2 ok read {"siblings":[1,2]}`);
    for (const { name } of OBJECT_LEVELS) expect(results[name]).toMatchObject({ verdict: "unknown" });
    expect(results["causal"]!.why).toContain("siblings");
  });

  it("are unknown if the budget is exhausted, and name the limit", () => {
    const results = checkText("register", FORK, { maxBytes: 8 });
    expect(results["causal"]).toMatchObject({ verdict: "unknown", budget: { kind: "memory", limit: 8 } });
    expect(results["causal-memory"]!.why).toMatch(/is unknown: more than 8 bytes of memory/);
  });

  it("hold for a linearizable queue, and are decided by search otherwise", () => {
    const valid = checkText("queue", "0 invoke enqueue 1\n0 ok enqueue 1\n1 invoke dequeue\n1 ok dequeue 1");
    expect(valid["causal"]).toMatchObject({ verdict: "valid", follows: "linearizable" });
    const text =
      "0 invoke enqueue 1\n0 ok enqueue 1\n0 invoke enqueue 2\n0 ok enqueue 2\n1 invoke dequeue\n1 ok dequeue";
    const turned = checkText("queue", `${text} 2`);
    expect(turned["pram"]).toMatchObject({ verdict: "invalid", witness: { operations: { length: 3 } } });
    for (const name of ["causal-memory", "causal-convergence", "causal"])
      expect(turned[name]).toMatchObject({ verdict: "invalid", witness: { operations: { length: 3 } } });
    const twice = checkText(
      "queue",
      "0 invoke enqueue 1\n0 ok enqueue 1\n1 invoke dequeue\n1 ok dequeue 1\n2 invoke dequeue\n2 ok dequeue 1",
    );
    expect(twice["sequential"]).toMatchObject({ verdict: "invalid" });
    expect(twice["causal-convergence"]).toMatchObject({ verdict: "valid" });
    expect(twice["read-your-writes"]).toMatchObject({ verdict: "valid" });
    expect(checkText("queue", `${text} 3`)["causal"]).toMatchObject({
      verdict: "invalid",
      witness: { pattern: "ThinAirRead" },
    });
  });
});
