import { describe, expect, it } from "vitest";
import { small } from "./scenarios.ts";
import { createCliSandbox } from "./command.ts";

const { run, write, mkdir, link, files } = createCliSandbox();

/**
 * Test cases: a description, the invalid scenario, and the strings that the error must contain, starting with its
 * location.
 */
const cases: readonly (readonly [what: string, document: string | Uint8Array, says: readonly string[]])[] = [
  ["an unknown key", small.replace("loss: 0 }", "los: 0 }"), ["bad.yaml:5:", "los", 'did you mean "loss"']],
  [
    "a wrong unit",
    small.replace("heartbeatInterval: 50ms", "heartbeatInterval: 50 parsecs"),
    ["bad.yaml:4:", "50 parsecs", "150ms"],
  ],
  ["a duration without a unit", small.replace("until: 2s", "until: 2"), ["bad.yaml:9:", "no unit"]],
  ["a node that does not exist", small.replace("crash: n1", "crash: n9"), ["bad.yaml:8:", "n9", "n1"]],
  ["a fault after the end", small.replace("at: 500ms", "at: 5s"), ["bad.yaml:8:", "5s"]],
  [
    "an unknown program",
    small.replace("program: raft", "program: rafd"),
    ["bad.yaml:4:", 'did you mean "raft"'],
  ],
  [
    "an unknown check",
    small.replace("[linearizable,", "[linearisable,"),
    ["bad.yaml:12:", 'did you mean "linearizable"'],
  ],
  ["a claim that does not parse", small.replace("== valid", "= = valid"), ["bad.yaml:15:"]],
  ["a key given twice", `${small}title: Again\n`, ["bad.yaml:16:"]],
  ["a cycle", small.replace("faults:\n", "faults: &a\n  - *a\n"), ["bad.yaml:"]],
  ["a bomb of aliases", bomb(), ["bad.yaml:"]],
  ["deep nesting", `lightcone: ${"[".repeat(5000)}${"]".repeat(5000)}`, ["bad.yaml:"]],
  ["a tab", small.replace("  - {", "\t- {"), ["bad.yaml:8:"]],
  ["an empty file", "", ["bad.yaml", "empty"]],
  ["what is no map", "- 1\n- 2\n", ["bad.yaml:1:1", "map"]],
  ["what is not UTF-8", new Uint8Array([0x6c, 0x69, 0xff, 0xfe, 0x0a]), ["bad.yaml:1:3", "UTF-8"]],
  ["two megabytes", `# ${"x".repeat(2_000_000)}\n${small}`, ["bad.yaml"]],
];

function bomb(): string {
  const levels = Array.from({ length: 12 }, (_, level) =>
    level === 0
      ? "a0: &a0 [x, x, x, x, x, x, x, x]"
      : `a${level}: &a${level} [${Array.from({ length: 8 }, () => `*a${level - 1}`).join(", ")}]`,
  );
  return `${levels.join("\n")}\n${small}`;
}

describe("an invalid scenario", () => {
  // Validate all files in one process, because starting a process takes longer than parsing a scenario.
  it("is reported with its location for every kind of error", async () => {
    const paths = cases.map(([, document], index) => {
      mkdir(`case-${index}`);
      return write(`case-${index}/bad.yaml`, document);
    });
    const { code, out, err } = await run("validate", ...paths);
    expect(code).toBe(3);
    expect(out).toBe("");
    const printed = err.split(/^(?=case-)/m);
    for (const [index, [what, , says]] of cases.entries()) {
      const own = printed.filter((error) => error.startsWith(`case-${index}/`)).join("");
      for (const text of says) expect(own, what).toContain(text);
    }
  });

  it("exits with 3 without running or writing anything", async () => {
    write("bad.yaml", small.replace("loss: 0 }", "los: 0 }"));
    const before = files();
    const { code, out, err } = await run("run", "bad.yaml", "--trace", "never.ndjson");
    expect(code).toBe(3);
    expect(err).toContain("bad.yaml:5:");
    expect(out).toBe("");
    expect(files()).toEqual(before);
  });

  it("is rejected by validate, check-determinism and sweep", async () => {
    write("bad.yaml", small.replace("program: raft", "program: rafd"));
    write("good.yaml", small);
    expect((await run("validate", "good.yaml", "bad.yaml")).code).toBe(3);
    expect((await run("check-determinism", "bad.yaml")).code).toBe(3);
    expect((await run("sweep", "bad.yaml", "--out", "rows.csv")).code).toBe(3);
    expect(files()).not.toContain("rows.csv");
    expect((await run("validate", "good.yaml")).code).toBe(0);
  });
});

it("validate prints the same warnings as run", async () => {
  write("idle.yaml", small.replace(/program: raft.*/, "program: abd }").replace(", raft/*", ""));
  const warning = 'cas, which the program "abd" does not support';
  const { code, out } = await run("validate", "idle.yaml");
  expect(code).toBe(0);
  expect(out).toMatch(/^✓ idle\.yaml\n {2}Warning: /);
  expect(out).toContain(warning);
  const json = await run("validate", "idle.yaml", "--json");
  expect(JSON.parse(json.out)).toMatchObject({
    valid: true,
    errors: [],
    warnings: [expect.stringContaining(warning)],
  });
});

describe("a lesson", () => {
  it.each(["./nothere.md", "../../../../../../etc/hostname", "/etc/hostname", "in/../../../../etc/hostname"])(
    "%s is rejected by validate, run and sweep",
    async (lesson) => {
      write("bad.yaml", `${small}lesson: ${lesson}\n`);
      for (const command of ["validate", "run", "sweep"]) {
        const { code, err } = await run(command, "bad.yaml");
        expect(code).toBe(3);
        expect(err).toContain("bad.yaml:16:");
        expect(err).toContain("lesson cannot be read");
      }
    },
  );

  it("is read from the scenario's directory", async () => {
    write("lesson.md", "# A lesson\n");
    write("good.yaml", `${small}lesson: ./lesson.md\n`);
    expect(await run("validate", "good.yaml")).toMatchObject({ code: 0, err: "" });
  });

  it("is not read through a symbolic link that leaves the directory", async () => {
    link("/etc/hostname", "link.md");
    write("bad.yaml", `${small}lesson: ./link.md\n`);
    expect((await run("validate", "bad.yaml")).code).toBe(3);
  });
});

describe("an invalid command line", () => {
  it.each<[string[], string[]]>([
    [
      ["run", "good.yaml", "--set", "los=0.1"],
      ["los", 'did you mean "loss"'],
    ],
    [
      ["run", "good.yaml", "--set", "network.latancy=1ms"],
      ["latancy", "latency"],
    ],
    [["run", "good.yaml", "--set", "loss=plenty"], ["plenty"]],
    [["run", "good.yaml", "--set", "loss"], ["path=value"]],
    [
      ["run", "good.yaml", "--until", "soon"],
      ["soon", "150ms"],
    ],
    [
      ["run", "good.yaml", "--until=-5s"],
      ["--until", "must be greater than 0"],
    ],
    [
      ["check-determinism", "good.yaml", "--until", "0s"],
      ["--until", "must be greater than 0"],
    ],
    [
      ["run", "good.yaml", "--until", "300s"],
      ["--until", "ends at 2s"],
    ],
    [
      ["run", "good.yaml", "--seed", ""],
      ["--seed", "must not be empty"],
    ],
    [
      ["export", "good.yaml", "--format", "jepsen", "--seed", "7\n8"],
      ["--seed", "a single line"],
    ],
    [
      ["check-determinism", "good.yaml", "--seed", "7".repeat(201)],
      ["--seed", "at most 200 characters"],
    ],
    [
      ["run", "good.yaml", "--time-limit", "0s"],
      ["--time-limit", "must be greater than 0"],
    ],
    [
      ["run", "good.yaml", "--trace", "nowhere/a.ndjson"],
      ["--trace", "output directory does not exist"],
    ],
    [
      ["sweep", "good.yaml", "--out", "nowhere/x.csv"],
      ["--out", "output directory does not exist"],
    ],
    [
      ["sweep", "good.yaml", "--out", "x.txt"],
      ["--out", ".json"],
    ],
    [
      ["sweep", "good.yaml", "--vary", "loss=0", "--vary", "loss=0.1"],
      ["--vary", "twice"],
    ],
    [
      ["run", "good.yaml", "--trace", "trace.xml"],
      ["trace.xml", ".ndjson"],
    ],
    [
      ["run", "goud.yaml"],
      ["goud.yaml", "no such file"],
    ],
    [["run", "consensus/frist-election"], ['did you mean "consensus/first-election"']],
    [["run", "."], ["folder"]],
    [
      ["rnu", "good.yaml"],
      ["unknown command", "run"],
    ],
    [
      ["run", "good.yaml", "--sed", "1"],
      ["unknown option", "--seed"],
    ],
    [["sweep", "good.yaml", "--vary", "loss=0,many"], ["many"]],
    [
      ["sweep", "good.yaml", "--vary", "loss"],
      ["no values are given", "name=linear(0..0.3,7)"],
    ],
    [["sweep", "good.yaml", "--seeds", "0"], ["whole number"]],
    [
      ["sweep", "good.yaml", "--seeds", "9", "--precision", "5%"],
      ["--seeds", "cannot be used with"],
    ],
    [
      ["sweep", "good.yaml", "--vary", "loss=0,0.1", "--baseline", "loss=0.2"],
      ["--baseline", "expected: loss=0, loss=0.1"],
    ],
    [["sweep", "good.yaml", "--workers", "-1"], ["whole number"]],
    [
      ["sweep", "good.yaml", "--vary", "loss=0,0.1,0"],
      ["--vary", "twice"],
    ],
    [["sweep", "good.yaml", "--vary", "seed=1,2"], ["--seeds"]],
    [
      [
        "sweep",
        "good.yaml",
        "--seeds",
        "100000",
        "--vary",
        "loss=0,0.1,0.2",
        "--vary",
        `network.latency=${"1ms,".repeat(99)}1ms`,
      ],
      ["runs"],
    ],
    [
      ["sweep", "good.yaml", "--vary", "loss=linear(0..0.3,1000)", "--vary", "run.until=linear(1s..2s,1000)"],
      ["1,000,000 combinations; the maximum is 100,000", "fewer values"],
    ],
    [["sweep", "good.yaml", "--vary", "loss=0,plenty"], ["--vary network.loss=plenty"]],
    [
      ["sweep", "good.yaml", "--vary", "cluster.nodes=1,2,3,5", "--set", "cluster.options.initialLeader=n3"],
      ["--vary: 2 of 4 combinations checked are invalid", "expected: cluster.nodes=3, cluster.nodes=5"],
    ],
    [["check", "nothing.jsonl", "--model", "registre"], ['did you mean "register"']],
    [["check", "nothing.jsonl", "--model", "register", "--consistency", "linear"], ["linearizable"]],
  ])("%j: lists the accepted values and exits with 3", async (args, says) => {
    write("good.yaml", small);
    const { code, err } = await run(...args);
    expect(code).toBe(3);
    for (const text of says) expect(err).toContain(text);
  });

  it("rejects a directory as output and leaves no files behind", async () => {
    write("good.yaml", small);
    mkdir("folder.csv");
    mkdir("folder.json");
    const before = files();
    for (const args of [
      ["sweep", "good.yaml", "--out", "folder.csv"],
      ["run", "good.yaml", "--trace", "folder.json"],
    ]) {
      const { code, err } = await run(...args);
      expect(code).toBe(3);
      expect(err).toContain("this is a folder");
    }
    expect(files()).toEqual(before);
  });
});

it("reports a misspelled option as JSON with --json", async () => {
  const { code, out, err } = await run("run", "small.yaml", "--sede", "3", "--json");
  expect(code).toBe(3);
  expect(err).toContain("Did you mean --seed?");
  expect(JSON.parse(out)).toMatchObject({
    errors: [{ problem: expect.stringContaining("--sede") as string }],
  });
  expect((await run("run", "small.yaml", "--sede", "3")).out).toBe("");
});

it.each(["run", "sweep"])("%s attributes a misspelled metric to --metric", async (command) => {
  const { code, err } = await run(command, write("small.yaml", small), "--metric", "lost update");
  expect(code).toBe(3);
  expect(err).toMatch(/^--metric: unknown metric "lost update"\n {2}did you mean "lost-updates"/);
});
