import { describe, expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write, files } = createCliSandbox();

const twoPhase = `lightcone: 2
title: Two-phase commit
cluster: { nodes: 4, program: two-phase-commit }
run: { until: 5s }
modelCheck: { messages: set, sometimes: [committed == 3], eventually: [committed + aborted == 3] }
`;

const cluster = (program: string, bounds: string): string => `lightcone: 2
title: Two nodes
cluster: { nodes: 2, program: ${program} }
run: { until: 1s }
modelCheck: { ${bounds} }
`;

describe("lightcone model-check", () => {
  it("prints the number of states and exits with 0 if every property holds", async () => {
    write("two-phase.yaml", twoPhase);
    const { code, out } = await run("model-check", "two-phase.yaml", "--json");
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({
      states: 288,
      transitions: 1146,
      depth: 11,
      ended: "complete",
      properties: [
        { kind: "invariant", name: "two-phase-commit/consistency", finding: "holds" },
        { kind: "sometimes", name: "committed == 3", finding: "holds", steps: 10 },
        { kind: "eventually", name: "committed + aborted == 3", finding: "holds" },
      ],
    });
  });

  it("writes a valid scenario if the initial state is the counterexample", async () => {
    write("two-phase.yaml", twoPhase);
    const always = ["--set", "modelCheck.always=[working == 0]"];
    expect((await run("model-check", "two-phase.yaml", ...always, "--out", "initial.yaml")).code).toBe(1);
    expect((await run("run", "initial.yaml")).code).toBe(0);
  });

  it("writes the shortest counterexample as a scenario that violates the same invariant, and exits with 1", async () => {
    write("two-phase.yaml", twoPhase);
    const bug = ["--set", "cluster.options.bug=unilateral-abort"];
    const { code, out } = await run("model-check", "two-phase.yaml", ...bug, "--out", "found.yaml");
    expect(code).toBe(1);
    expect(out).toContain("✗ violated  two-phase-commit/consistency");
    expect(files()).toContain("found.yaml");
    const again = await run("run", "found.yaml");
    expect(again.code).toBe(1);
    expect(again.out).toContain("✗ invalid  two-phase-commit/consistency");
  });

  it("names the limit that was reached, and exits with 2", async () => {
    write("two-phase.yaml", twoPhase);
    const { code, out } = await run("model-check", "two-phase.yaml", "--max-states", "100");
    expect(code).toBe(2);
    expect(out).toContain("the state limit was reached");
    expect(out).toContain("? unknown   two-phase-commit/consistency");
  });

  it("applies --time-limit to --count-interleavings, and rejects the flags that do not apply", async () => {
    const orders = ["model-check", "consensus/first-election", "--count-interleavings"];
    const { code, out } = await run(...orders, "--time-limit", "1ms");
    expect([code, out]).toEqual([2, expect.stringContaining("--time-limit")]);
    expect(await run(...orders, "--out", "orders.yaml")).toMatchObject({ code: 3 });
  });

  it("counts the distinct interleavings for one resource manager that aborts or commits", async () => {
    write("small.yaml", twoPhase.replace("nodes: 4", "nodes: 2").replace("messages: set", "messages: once"));
    const { code, out } = await run("model-check", "small.yaml", "--count-interleavings", "--json");
    expect({ code, ...(JSON.parse(out) as object) }).toMatchObject({
      code: 0,
      title: "Two-phase commit",
      interleavings: 5,
    });
  });

  it("does not count interleavings for a program that makes random choices", async () => {
    write("random.yaml", cluster("clocks", "maxTimeouts: 1"));
    const { code, out } = await run("model-check", "random.yaml", "--count-interleavings", "--json");
    expect(code).toBe(2);
    expect(JSON.parse(out)).toMatchObject({
      interleavings: null,
      why: expect.stringContaining("random") as string,
    });
  });

  it("gives no verdict on invariants that only client operations exercise", async () => {
    const idle = await run("model-check", write("abd.yaml", cluster("abd", "maxTimeouts: 0")));
    expect(idle.code).toBe(2);
    expect(idle.out).toMatch(/unknown +abd\/monotonic-tags: .*modelCheck\.operations/);
    expect(idle.out).not.toContain("holds");
    const used = await run("model-check", "abd.yaml", "--set", "modelCheck.operations=[{ write: [x, 1] }]");
    expect([used.code, used.out]).toEqual([0, expect.stringContaining("holds     abd/monotonic-tags\n")]);
  });

  it("notes that an invariant was checked without client operations", async () => {
    const { code, out } = await run("model-check", write("raft.yaml", cluster("raft", "maxTimeouts: 1")));
    expect(code).toBe(0);
    expect(out).toContain("holds     raft/election-safety: checked without client operations");
  });

  it("gives no verdict on invariants that the listed operations do not exercise", async () => {
    // Without a timeout there is no leader, and a read changes no tag.
    const leaderless = cluster("raft", "maxTimeouts: 0, operations: [{ write: [x, 1] }]");
    const readOnly = cluster("abd", "maxTimeouts: 0, operations: [{ read: x }]");
    for (const text of [leaderless, readOnly]) {
      const { code, out } = await run("model-check", write("idle.yaml", text));
      expect([code, out.includes("holds")]).toEqual([2, false]);
      expect(out.includes("never succeeded")).toBe(text === leaderless);
    }
  });

  it("names an operation that cannot succeed within the bounds", async () => {
    // The leader's empty entry fills a log of one entry.
    write("full.yaml", cluster("raft", "maxTimeouts: 1, maxEntries: 1, operations: [{ write: [x, 1] }]"));
    expect((await run("model-check", "full.yaml")).out).toContain(
      "holds     raft/log-matching: modelCheck.operations[0] never succeeded",
    );
    expect((await run("model-check", "full.yaml", "--set", "modelCheck.maxEntries=2")).out).toContain(
      "holds     raft/log-matching\n",
    );
  });

  it("lists the settings that apply only to runs", async () => {
    write("plain.yaml", cluster("raft", "maxTimeouts: 1"));
    expect((await run("model-check", "plain.yaml")).out).not.toContain("ignored");
    const settings = ["--set", "cluster.initiallyDown=[n2]", "--set", "faults=[{ at: 1ms, crash: n1 }]"];
    expect((await run("model-check", "plain.yaml", ...settings)).out).toContain(
      "ignored      cluster.initiallyDown, faults (for runs only)",
    );
  });

  it("exits with 2 if there is no property", async () => {
    const { code, out } = await run("model-check", write("none.yaml", cluster("ping", "maxTimeouts: 1")));
    expect([code, out]).toEqual([2, expect.stringContaining("no property to check")]);
  });

  it("lists the known roles if a condition uses an unknown one, and exits with 3", async () => {
    write("two-phase.yaml", twoPhase.replace("committed == 3]", "comitted == 3]"));
    const { code, err } = await run("model-check", "two-phase.yaml");
    expect(code).toBe(3);
    expect(err).toContain('unknown role "comitted"');
    expect(err).toContain("committed");
  });
});
