import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, runOn, write } = createCliSandbox();

const good = [
  { type: "invoke", process: 0, f: "write", value: 1 },
  { type: "ok", process: 0, f: "write", value: 1 },
  { type: "invoke", process: 1, f: "read", value: null },
  { type: "ok", process: 1, f: "read", value: 1 },
];
const lines = (entries: readonly object[]): string =>
  entries.map((entry) => JSON.stringify(entry)).join("\n");
const stale = [...good.slice(0, 3), { ...good[3]!, value: null }];

describe("lightcone check", () => {
  it("distinguishes valid from invalid histories, prints a witness, and exits with the worst verdict", async () => {
    write("good.jsonl", lines(good));
    write("stale.jsonl", lines(stale));
    expect((await run("check", "good.jsonl", "--model", "register")).code).toBe(0);
    const both = await run("check", "good.jsonl", "stale.jsonl", "--model", "register", "--json");
    expect(both.code).toBe(1);
    const [first, second] = both.out
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(first).toMatchObject({ file: "good.jsonl", verdict: "valid" });
    expect(second).toMatchObject({
      file: "stale.jsonl",
      verdict: "invalid",
      witness: { entries: 4, isShortest: true },
    });
    expect((await run("check", "stale.jsonl", "--model", "register")).out).toContain("✗ invalid");
  });

  it.each([
    [
      ["good.jsonl", "missing.jsonl", "stale.jsonl"],
      1,
      "3 files: 1 valid, 1 invalid, 0 unknown, 1 input error",
    ],
    [["missing.jsonl", "good.jsonl"], 3, "2 files: 1 valid, 0 invalid, 0 unknown, 1 input error"],
    [["good.jsonl", "good.jsonl"], 0, "2 files: 2 valid, 0 invalid, 0 unknown, 0 input errors"],
  ])("prints a tally, and does not let an input error hide a violation: %j", async (files, code, tally) => {
    write("good.jsonl", lines(good));
    write("stale.jsonl", lines(stale));
    const checked = await run("check", ...files, "--model", "register");
    expect([checked.code, checked.out.trim().split("\n").at(-1)]).toEqual([code, tally]);
  });

  it.each([
    ["12", 2, "end the file with a newline"],
    ["12\n", 1, undefined],
    ["1234", 0, undefined],
    ["12\n1 :invoke :read nil\n1 :ok :read 12", 1, "may be truncated"],
  ])("does not base a violation on a last line that may be truncated: %j", async (end, code, message) => {
    write("cut.txt", `0 :invoke :write 1234\n0 :ok :write 1234\n1 :invoke :read nil\n1 :ok :read ${end}`);
    const checked = await run("check", "cut.txt", "--model", "register");
    expect([checked.code, checked.out.includes("newline")]).toEqual([code, message !== undefined]);
    expect(checked.out).toContain(message ?? "cut.txt");
  });

  it("reads Jepsen's EDN and text log formats", async () => {
    write(
      "h.edn",
      "[{:process 0 :type :invoke :f :write :value 3}\n {:process 0 :type :ok :f :write :value 3}]\n",
    );
    write("h.log", "INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0\t:ok\t:read\tnil\n");
    expect((await run("check", "h.edn", "h.log", "--model", "cas-register")).code).toBe(0);
  });

  it.each<[string, string | Uint8Array, string[]]>([
    ["a line cut off", `${lines(good)}\n{"type":"inv`, ["h.jsonl:5:"]],
    ["a completion without an invocation", lines(good.slice(1)), ["h.jsonl:1:"]],
    ["a vector cut off", "[{:process 0 :type :invoke :f :read :value nil}", ["h.jsonl:1:"]],
    ["an unknown type", lines([{ ...good[0]!, type: "invoked" }]), ["h.jsonl:1:", "invoke"]],
    [
      "an operation of another model",
      lines([{ ...good[0]!, f: "enqueue" }]),
      ["h.jsonl:1:", "enqueue", "write"],
    ],
    [
      "a transaction",
      lines([{ ...good[0]!, f: "txn", value: [["append", 1, 1]] }]),
      ["h.jsonl:1:", "txn is not an operation of the model register"],
    ],
    ["no text", new Uint8Array([0xc3, 0x28]), ["h.jsonl:1:1", "UTF-8"]],
  ])("rejects %s and reports its location", async (_what, text, says) => {
    write("h.jsonl", text);
    const { code, out, err } = await run("check", "h.jsonl", "--model", "register");
    expect(code).toBe(3);
    expect(out).toBe("");
    for (const part of says) expect(err).toContain(part);
  });

  it.each([
    ["nothing", "h.jsonl", ""],
    ["an empty vector", "h.edn", "[]\n"],
    ["the nemesis alone", "h.edn", "{:process :nemesis, :type :info, :f :start}\n"],
    ["failures alone", "h.jsonl", lines([good[2]!, { ...good[3]!, type: "fail" }])],
  ])("reports that there is nothing to check in a history of %s", async (_what, file, text) => {
    write(file, text);
    const one = await run("check", file, "--model", "register");
    expect(one.code).toBe(2);
    expect(one.out).toContain("There is nothing to check");
    const all = await run("check", file, "--model", "register", "--consistency", "all", "--json");
    expect(all.code).toBe(2);
    expect(JSON.parse(all.out)).toMatchObject({ verdict: "unknown", verdicts: { causal: "unknown" } });
  });

  it("prints a parse summary and the line numbers of a witness", async () => {
    const named = stale.map((entry) => ({ ...entry, process: ["alice", "bob"][entry.process] }));
    write("named.jsonl", lines([{ process: "nemesis", type: "info", f: "cut" }, ...named]));
    const { out } = await run("check", "named.jsonl", "--model", "register");
    expect(out).toContain("read: 2 operations of 2 processes (2 ok, 0 failed, 0 unknown) from JSON lines");
    expect(out).toContain("Skipped 1 entry of nemesis, which is not a client (from line 1).");
    expect(out).toContain(
      "No order of the operations explains this read. Without the read, a valid order exists.",
    );
    expect(out).toContain("bob: read = null  (lines 4 and 5)");
  });

  it("accepts and suggests an initial value", async () => {
    const row = [good[2]!, { ...good[3]!, value: 0 }, ...good.slice(0, 2)];
    write("row.jsonl", lines(row));
    const without = await run("check", "row.jsonl", "--model", "register");
    expect(without.code).toBe(1);
    expect(without.out).toContain("hint: With --initial 0 the history is valid");
    expect((await run("check", "row.jsonl", "--model", "register", "--initial", "0")).code).toBe(0);
    const empty = await run("check", "row.jsonl", "--model", "set", "--initial", "0");
    expect(empty.code).toBe(3);
    expect(empty.err).toContain("set always starts empty");
  });

  it("accepts an initial value per key", async () => {
    const rows = ["x", "y"].flatMap((key, value) => [
      { type: "invoke", process: value, f: "read", key, value: null },
      { type: "ok", process: value, f: "read", key, value },
    ]);
    write("rows.jsonl", lines(rows));
    const without = await run("check", "rows.jsonl", "--model", "register");
    expect(without.out).toContain(
      "hint: With --initial x=0,y=1 the history is valid: each of these values was read",
    );
    for (const initial of ["x=0,y=1", '{"x":0,"y":1}', "*=1,x=0"])
      expect((await run("check", "rows.jsonl", "--model", "register", "--initial", initial)).code).toBe(0);
    const open = await run("check", "rows.jsonl", "--model", "register", "--initial", '{"x":0');
    expect([open.code, open.err]).toEqual([3, expect.stringMatching(/^--initial:1:\d/)]);
    const strange = await run("check", "rows.jsonl", "--model", "register", "--initial", "z=0");
    expect(strange.code).toBe(3);
    expect(strange.err).toMatch(/--initial: unknown key "z"/);
  });

  it("warns when a verdict depends on a cas that failed without an error", async () => {
    const refused = [
      { ...good[2]!, f: "cas", value: [1, 2] },
      { ...good[3]!, f: "cas", type: "fail", value: [1, 2] },
    ];
    write("cas.jsonl", lines([...good.slice(0, 2), ...refused]));
    const { code, out } = await run("check", "cas.jsonl", "--model", "cas-register");
    expect(code).toBe(1);
    expect(out).toContain("hint: The verdict depends on 1 cas that failed without an error");
  });

  it("reports an unknown consistency model only once", async () => {
    write("h.jsonl", "");
    const { code, err } = await run("check", "h.jsonl", "--model", "register", "--consistency", ",");
    expect(code).toBe(3);
    expect(err.match(/--consistency/g)).toHaveLength(1);
  });

  it("checks a history against several consistency models, or all of them", async () => {
    write("stale.jsonl", lines(stale));
    write("good.jsonl", lines(good));
    const all = await run(
      "check",
      "stale.jsonl",
      "good.jsonl",
      "--model",
      "register",
      "--consistency",
      "all",
      "--json",
    );
    expect(all.code).toBe(1);
    const [first, second] = all.out
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line) as { verdict: string; verdicts: Record<string, string> });
    expect(first).toMatchObject({
      file: "stale.jsonl",
      verdict: "invalid",
      family: "objects",
      verdicts: {
        linearizable: "invalid",
        sequential: "valid",
        causal: "valid",
        "read-your-writes": "valid",
      },
    });
    expect(Object.keys(first!.verdicts)).toHaveLength(10);
    expect(second).toMatchObject({ file: "good.jsonl", verdict: "valid", verdicts: { pram: "valid" } });
    const few = await run("check", "stale.jsonl", "--model", "register", "--consistency", "causal,pram");
    expect(few.code).toBe(0);
    expect(few.out).toMatch(/✓ valid {4}causal\n[^]*✓ valid {4}pram/);
  });

  it("prints the witness for each violated consistency model", async () => {
    const own = [...good.slice(0, 2), { ...good[2]!, process: 0 }, { ...good[3]!, process: 0, value: null }];
    write("own.jsonl", lines(own));
    const { code, out } = await run(
      "check",
      "own.jsonl",
      "--model",
      "register",
      "--consistency",
      "read-your-writes,causal",
    );
    expect(code).toBe(1);
    expect(out).toContain(
      "read-your-writes: A process missed its own write: write 1 by process 0 was followed by read = null",
    );
    expect(out).toContain("pattern: WriteCOInitRead");
  });

  it("suggests the nearest consistency model, and lists only those that apply to the history", async () => {
    write("good.jsonl", lines(good));
    const misspelt = await run("check", "good.jsonl", "--model", "register", "--consistency", "casual");
    expect(misspelt.code).toBe(3);
    expect(misspelt.err).toContain('did you mean "causal"?');
    const other = await run("check", "good.jsonl", "--model", "register", "--consistency", "serializable");
    expect(other.code).toBe(3);
    expect(other.err).toContain("monotonic-reads");
    expect(other.err).not.toContain("snapshot-isolation");
  });

  it("measures the staleness of reads and checks it against a bound", async () => {
    const writes = [0, 1, 2].flatMap((value) => [
      { type: "invoke", process: 0, f: "write", value, time: value * 2_000_000 },
      { type: "ok", process: 0, f: "write", value, time: value * 2_000_000 + 1_000_000 },
    ]);
    const reads = [2, 0].flatMap((value, index) => [
      { type: "invoke", process: 1, f: "read", value: null, time: 8_000_000 + index * 1_000_000 },
      { type: "ok", process: 1, f: "read", value, time: 8_500_000 + index * 1_000_000 },
    ]);
    write("old.jsonl", lines([...writes, ...reads]));
    const check = (...more: string[]): ReturnType<typeof run> =>
      run("check", "old.jsonl", "--model", "kv", "--consistency", "pram,causal", ...more);
    expect((await check()).out).toContain(
      "staleness: 1 of 2 reads certainly stale, by up to 2 versions and 6ms",
    );
    expect(JSON.parse((await check("--json")).out)).toMatchObject({
      staleness: {
        reads: 2,
        stale: 1,
        versions: { p50: 0, p90: 2, p99: 2, max: 2 },
        us: { p50: 0, p90: 6000, p99: 6000, max: 6000 },
      },
    });
    for (const bound of ["1", "5ms"]) {
      const { code, out } = await check("--json", "--max-staleness", bound);
      expect(code).toBe(1);
      const { levels } = JSON.parse(out) as { levels: Record<string, { witness: { operations: object[] } }> };
      expect(levels["bounded-staleness"]).toMatchObject({ verdict: "invalid" });
      expect(levels["bounded-staleness"]!.witness.operations).toHaveLength(4);
    }
    for (const bound of ["2", "6ms"])
      expect(JSON.parse((await check("--json", "--max-staleness", bound)).out)).toMatchObject({
        verdicts: { "bounded-staleness": "valid" },
      });
    expect((await check("--max-staleness", "soon")).code).toBe(3);
  });

  it("prints 12 operations of a witness and counts the rest", async () => {
    const appends = Array.from({ length: 18 }, (_, index) => [
      { type: "invoke", process: 0, f: "append", value: index },
      { type: "ok", process: 0, f: "append", value: index },
    ]).flat();
    const list = appends.filter(({ type }) => type === "ok").map(({ value }) => value);
    write("long.jsonl", lines([...appends, good[2]!, { ...good[3]!, value: [...list.slice(1), 0] }]));
    const { code, out } = await run("check", "long.jsonl", "--model", "list-append");
    expect(code).toBe(1);
    expect(out.match(/^ {4}process/gm)).toHaveLength(12);
    expect(out).toContain("… 7 earlier operations\n");
    expect(out).toContain("process 1: read = [1,2,");
  });

  it("reports unknown and names the limit when time runs out", async () => {
    const entries: object[] = [];
    for (let process = 0; process < 40; process++)
      entries.push({ type: "invoke", process, f: "cas", value: [process % 5, (process * 7) % 5] });
    for (let process = 0; process < 40; process++)
      entries.push({ type: "info", process, f: "cas", value: null });
    entries.push(
      { type: "invoke", process: 99, f: "read", value: null },
      { type: "ok", process: 99, f: "read", value: 9 },
    );
    write("hard.jsonl", lines(entries));
    const { code, out } = await run("check", "hard.jsonl", "--model", "cas-register", "--time-limit", "1ms");
    expect([1, 2]).toContain(code);
    if (code === 2) expect(out).toContain("--time-limit");
  });

  it("prints the output shown for the example in docs/checking-histories.md", async () => {
    const page = readFileSync(new URL("../../docs/checking-histories.md", import.meta.url), "utf8");
    const [, history, answer] = /```clojure\n([^]*?)```[^]*?```text\n([^]*?)```/.exec(page)!;
    write("history.edn", history!);
    expect((await run("check", "history.edn", "--model", "register")).out).toBe(answer);
  });

  it("prints a reason once for all consistency models that share it", async () => {
    const steps = ["x", "y"].map((key, process) => {
      const other = key === "x" ? "y" : "x";
      return {
        process,
        f: "txn",
        value: [
          ["r", key, null],
          ["w", other, 1],
        ],
      };
    });
    const entries = ["invoke", "ok"].flatMap((type) => steps.map((entry) => ({ ...entry, type })));
    write("skew.jsonl", lines(entries));
    const { out } = await run(
      "check",
      "skew.jsonl",
      "--consistency",
      "serializable,repeatable-read,snapshot-isolation",
    );
    expect(out).toContain("\n  serializable, repeatable-read: T1 comes before T2: ");
    expect(out.match(/pattern: G2-item/g)).toHaveLength(1);
    expect(out).toContain("expected x = 1, after w x 1 by process 1 (line 4)");
  });

  it("infers the model and reports that it did", async () => {
    write("good.jsonl", lines(good));
    const { code, out } = await run("check", "good.jsonl");
    expect(code).toBe(0);
    expect(out).toContain("note: The model was inferred from the operations (write, read): register.");
  });

  it("reads standard input", () => {
    const { code, out } = runOn(lines(stale), "check", "-", "--model", "register", "--json");
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ file: "-", verdict: "invalid" });
  });

  it("compares the violations of two histories", async () => {
    write("good.jsonl", lines(good));
    write("stale.jsonl", lines(stale));
    write("other.jsonl", lines(stale.map((entry) => ({ ...entry, process: entry.process + 5 }))));
    const same = await run("check", "stale.jsonl", "other.jsonl", "--compare");
    expect(same.code).toBe(0);
    expect(same.out).toBe("✓ the same  stale.jsonl and other.jsonl\n  both violate: linearizable\n");
    const different = await run("check", "stale.jsonl", "good.jsonl", "--compare");
    expect(different.code).toBe(1);
    expect(different.out).toContain("linearizable: invalid in stale.jsonl, valid in good.jsonl");
    // A valid register and a valid transaction have different levels, but neither violates any.
    const txn = { process: 0, f: "txn", value: [["w", "x", 1]] };
    write("txn.jsonl", ["invoke", "ok"].map((type) => JSON.stringify({ ...txn, type })).join("\n"));
    expect((await run("check", "good.jsonl", "txn.jsonl", "--compare")).code).toBe(2);
    write("empty.jsonl", "");
    expect((await run("check", "empty.jsonl", "empty.jsonl", "--compare")).code).toBe(2);
    expect((await run("check", "stale.jsonl", "--compare")).code).toBe(3);
  });
});
