import { createHash } from "node:crypto";
import { readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { beforeEach, expect, it } from "vitest";
import { COMMAND_GROUPS } from "../../src/cli/commands/index.ts";
import {
  DATA_COMMANDS,
  RECORDED_FLAGS,
  RECORDED_SWITCHES,
  SCENARIO_COMMANDS,
} from "../../src/cli/results/result-record.ts";
import { ENGINE } from "../../src/scenario/index.ts";
import { sweepRecord } from "../../src/ui/pages/sweep/sweep-command.ts";
import { createCliSandbox } from "./command.ts";
import { small } from "./scenarios.ts";

const { run, runAlone, runOn, write, mkdir, path, files } = createCliSandbox();

const lightcone = (line: string) => run(...line.split(" "));
const read = (file: string): Buffer => readFileSync(join(path(), file));
const withoutWallTime = (json: string): object => ({ ...(JSON.parse(json) as object), wallMs: 0 });

const SWEEP = "sweep small.yaml --vary network.loss=0,0.1 --set cluster.nodes=5 --seeds 2";

beforeEach(() => void write("small.yaml", small));

it.each([
  [SWEEP, "--out", "runs.csv"],
  [SWEEP, "--out", "runs.json"],
  [SWEEP, "--out", "runs.parquet"],
  ["sweep small.yaml --vary network.loss=0..0.1 --sample latin:2 --seeds 1", "--out", "sample.csv"],
  [
    "threshold small.yaml --vary network.loss=0..1 --condition metric(time-to-leader)<200ms --max-runs 8",
    "--out",
    "trials.csv",
  ],
  ["export small.yaml --format csv --seed 7 --until 1s", "--out", "events.csv"],
  ["run small.yaml --seed 7", "--trace", "trace.ndjson"],
])("`%s %s %s` reruns to the same bytes without the scenario file", async (command, flag, file) => {
  const first = await lightcone(`${command} ${flag} ${file}`);
  rmSync(join(path(), "small.yaml"));
  const second = await lightcone(`rerun ${file} ${flag} again-${file}`);
  expect(second.code, second.err).toBe(first.code);
  expect(second.err).toContain("Reproduced");
  expect(read(`again-${file}`).equals(read(file))).toBe(true);
});

it.each([
  "run small.yaml --seed 7 --set network.loss=0.1",
  "run small.yaml --seeds 3",
  "run caches/stampede --until 1s",
  "compare small.yaml",
  "check-determinism small.yaml --seed 3",
  SWEEP,
  `${SWEEP} --rows`,
  "optimize small.yaml --vary cluster.nodes=3,5 --minimize cluster.nodes --constraint metric(time-to-leader)<200ms --max-runs 4",
  "sensitivity small.yaml --vary network.loss=0..0.1 --trajectories 2 --samples 0",
  "fuzz small.yaml --max-runs 2 --seed 5",
  "shrink known-bad/abd-no-write-back --max-runs 2",
  "model-check consensus/first-election --max-states 50",
])("the JSON output of `%s` reruns to the same result after the scenario changes", async (command) => {
  const { out } = await lightcone(`${command} --json`);
  expect(JSON.parse(out)).toMatchObject({ engine: ENGINE, seeds: expect.stringMatching(/\d/) as string });
  write("small.yaml", "changed");
  const rows = command.endsWith("--rows") ? " --rows" : "";
  const again = await lightcone(`rerun ${write("result.json", out)} --json${rows}`);
  expect(withoutWallTime(again.out)).toEqual(withoutWallTime(out));
  expect(again.err).toContain("Reproduced");
  expect((await lightcone("rerun result.json")).err).toContain("Reproduced");
});

it("records the scenario, the seeds and the engine version, but no execution flags", async () => {
  await lightcone(`${SWEEP} --workers 1 --time-limit 1h --out table.csv`);
  expect(JSON.parse(read("table.csv.meta.json").toString())).toMatchObject({
    engine: ENGINE,
    seeds: "1 to 2",
    rerun: {
      command: "sweep",
      flags: ["--vary=network.loss=0,0.1", "--set=cluster.nodes=5", "--seeds=2"],
      text: small,
    },
  });
  expect(runAlone("rerun", "table.csv", "--rows").out).toBe(read("table.csv").toString());
});

it("reruns a shard, a merged table and a download from the web app as the whole sweep", async () => {
  const { out } = await lightcone(`${SWEEP} --rows`);
  for (const shard of [1, 2]) await lightcone(`${SWEEP} --shard ${shard}/2 --out shard-${shard}.json`);
  await lightcone("merge shard-1.json shard-2.json --out merged.parquet");
  const source = { file: "small.yaml", text: small, set: [["cluster.nodes", "5"] as const] };
  write(
    "download.json",
    JSON.stringify(sweepRecord(source, { vary: [["network.loss", "0, 0.1"]], seeds: 2 }, [])),
  );
  for (const file of ["shard-2.json", "merged.parquet", "download.json"])
    expect((await lightcone(`rerun ${file} --rows`)).out).toBe(out);
});

it("keeps the seed of an exported run", async () => {
  await lightcone("export small.yaml --seed 9 --format perfetto --out trace.json");
  const { fingerprint } = JSON.parse((await lightcone("run small.yaml --seed 9 --json")).out) as {
    fingerprint: string;
  };
  const { out } = await lightcone("rerun trace.json --json");
  const again = await lightcone(`rerun ${write("result.json", out)} --json`);
  for (const json of [out, again.out]) expect(JSON.parse(json)).toMatchObject({ seeds: "9", fingerprint });
});

it("names the engine version in a scenario that a search found", async () => {
  await lightcone("shrink known-bad/abd-no-write-back --max-runs 2 --out found.yaml");
  expect(read("found.yaml").toString().split("\n")[0]).toBe(`# Found with ${ENGINE}.`);
  expect((await lightcone("rerun found.yaml")).code).toBe(0);
});

const record = (changes: object, engine: string = ENGINE): string =>
  JSON.stringify({ engine, rerun: { command: "run", flags: [], file: "a.yaml", text: small, ...changes } });

it("warns if another engine version computed the result", async () => {
  const { code, err } = await run("rerun", write("old.json", record({}, "lightcone/0.0.1")));
  expect([code, err]).toEqual([0, expect.stringContaining("computed by lightcone/0.0.1")]);
});

it.each([
  ["a.json", record({ flags: ["--trace=written.json"] }), "the flag --trace=written.json is not allowed"],
  ["a.json", record({ flags: ["--plugin", "a.js"] }), "the flag --plugin is not allowed"],
  ["a.json", record({ command: "serve" }), "invalid record at rerun.command"],
  ["a.json", record({ text: 1 }), "invalid record at rerun.text"],
  ["a.csv", "seed\n1\n", "a.csv.meta.json: there is no such file"],
  ["a.json", record({}).slice(0, -20), "a.json: the file is not valid JSON; it may be truncated"],
  ["a.json", '{"file":"a.edn"}\n{"file":"b.edn"}\n', "the file has no record of how it was computed"],
  ["a.json", record({ flags: ["--seed"], file: "--trace=written.json" }), "the flag --seed is not allowed"],
  ["a.json", record({ command: "check" }), "invalid record at rerun.inputs"],
  ["a.json", `${record({})}\n${record({})}\n`, "the results of several commands"],
  ["a.json", `${record({})}\n{"file":`, "line 2 is not valid JSON"],
  ["a.txt", "loss,seed,fingerprint,events\n", "CSV from standard output has no record"],
  [
    "a.json",
    record({ plugins: [{ file: "my plugin.js", sha256: "00", programs: ["gossip"] }] }),
    "requires --plugin 'my plugin.js', which defines gossip",
  ],
  ["a.json", "", "a.json: the file is empty"],
  ["a.parquet", "PAR1", "the file is damaged"],
])("rejects a bad %s (%#)", async (file, content, problem) => {
  const { code, err } = await run("rerun", write(file, content));
  expect([code, err]).toEqual([3, expect.stringContaining(problem)]);
  expect(files()).not.toContain("written.json");
});

it("does not overwrite the result that it reruns", async () => {
  const { code, err } = await run(
    "rerun",
    write("kept.json", record({ command: "sweep" })),
    "--out",
    "kept.json",
  );
  expect([code, err]).toEqual([3, expect.stringContaining("would overwrite the input")]);
});

it("records every flag that can change a result", async () => {
  const unrecorded =
    "--json --out --plugin --redis --report --resume --rows --shard --svg --time-limit --trace --workers".split(
      " ",
    );
  const entries = COMMAND_GROUPS.flatMap(({ commands }) => commands);
  for (const name of [...SCENARIO_COMMANDS, ...DATA_COMMANDS]) {
    const command = new Command();
    (await entries.find((entry) => entry.name === name)!.load())(command, () => undefined);
    const flags = command.options.map(({ long }) => long!);
    expect(flags.filter((flag) => !RECORDED_FLAGS.includes(flag) && !unrecorded.includes(flag))).toEqual([]);
    for (const { long, required } of command.options.filter((option) =>
      RECORDED_FLAGS.includes(option.long!),
    ))
      expect(RECORDED_SWITCHES.includes(long!), long).toBe(!required);
  }
});

it("writes a trace again with --out", async () => {
  const [first, second] = ["first.ndjson", "second.ndjson"].map((name) => join(path(), name)) as [
    string,
    string,
  ];
  await run("run", "consensus/first-election", "--trace", first);
  expect(await run("rerun", first, "--out", second)).toMatchObject({ code: 0 });
  expect(readFileSync(second, "utf8")).toBe(readFileSync(first, "utf8"));
});

const saveJson = async (command: string): Promise<string> =>
  write("result.json", (await lightcone(`${command} --json`)).out);
const editResult = (changes: object): string =>
  write(
    "result.json",
    JSON.stringify({ ...(JSON.parse(read("result.json").toString()) as object), ...changes }),
  );
const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

it("fails if the new result differs from the recorded one", async () => {
  await saveJson("run small.yaml");
  write("result.json", read("result.json").toString().replace('"flags":[]', '"flags":["--seed=99"]'));
  expect(await lightcone("rerun result.json")).toMatchObject({
    code: 1,
    err: expect.stringContaining("Not reproduced: the new result differs") as string,
  });
});

it("fails if a table was truncated or deleted", async () => {
  await lightcone(`${SWEEP} --workers 1 --out runs.csv`);
  const failed = { code: 1, err: expect.stringContaining("runs.csv was changed or deleted") as string };
  write("runs.csv", read("runs.csv").subarray(0, -10));
  expect(await lightcone("rerun runs.csv --workers 1")).toMatchObject(failed);
  rmSync(join(path(), "runs.csv"));
  expect(await lightcone("rerun runs.csv --workers 1")).toMatchObject(failed);
});

it.each([SWEEP, "run small.yaml --seeds 2"])(
  "includes the fingerprints in the digest of `%s`",
  async (command) => {
    const digests = new Set<string>();
    for (const latency of ["1ms", "2ms"]) {
      const text = `lightcone: 2\ntitle: T\ncluster: { program: raft }\nnetwork: { latency: ${latency} }\nrun: { until: 1s }\nmetrics: [operations]`;
      write("small.yaml", text);
      digests.add(
        (JSON.parse((await lightcone(`${command} --workers 1 --json`)).out) as { digest: string }).digest,
      );
    }
    expect(digests.size).toBe(2);
  },
);

it.each(["perfetto", "otlp", "jepsen", "shiviz", "run"])(
  "recomputes and compares an export to %s",
  async (format) => {
    await lightcone(`export small.yaml --format ${format} --out first.out`);
    expect(await lightcone("rerun first.out --out second.out")).toMatchObject({
      code: 0,
      err: expect.stringContaining("Reproduced: the new run matches the fingerprint") as string,
    });
    const text = read("first.out").toString();
    expect(read("second.out").toString()).toBe(text);
    write("first.out", text.replace(/(fingerprint\W+)[\da-f]{16}/g, "$1ffffffffffffffff"));
    expect(await lightcone("rerun first.out")).toMatchObject({
      code: 1,
      err: expect.stringContaining("Not reproduced") as string,
    });
  },
);

it("reproduces a merged table, a trace and the result of another engine version", async () => {
  for (const shard of [1, 2]) await lightcone(`${SWEEP} --shard ${shard}/2 --out part-${shard}.json`);
  await lightcone("merge part-1.json part-2.json --out whole.csv");
  await lightcone("run small.yaml --trace whole.ndjson");
  await saveJson("run small.yaml");
  for (const file of ["whole.csv", "whole.ndjson", editResult({ engine: "lightcone/0.0.1" })])
    expect((await lightcone(`rerun ${file}`)).err).toContain("Reproduced");
});

it.each([
  [{}, " --seed 8", "--seed=8 can change the result"],
  [{ digest: null }, "", "the recorded result was stopped early"],
  [{ digest: undefined }, "", "result.json has no digest of its result"],
])("does not compare a result with %o and the flags '%s'", async (changes, flags, why) => {
  await saveJson("run small.yaml");
  const { code, err } = await lightcone(`rerun ${editResult(changes)}${flags}`);
  expect([code, err]).toEqual([0, expect.stringContaining(`Not compared: ${why}.`)]);
});

it("does not compare a result that a time limit stopped", async () => {
  await saveJson("run overload/retry-storm");
  const { out, err } = await lightcone("rerun result.json --json --time-limit 1us");
  expect(JSON.parse(out)).toMatchObject({ digest: null });
  expect(err).toContain("Not compared: the new result was stopped early.");
});

const history = (readValue: number): string =>
  [
    "{:process 0 :type :invoke :f :write :value 1}",
    "{:process 0 :type :ok :f :write :value 1}",
    "{:process 0 :type :invoke :f :read :value nil}",
    `{:process 0 :type :ok :f :read :value ${readValue}}\n`,
  ].join("\n");

it.each([
  ["check input.txt --model register --initial 0", history(1), 0],
  ["check input.txt --consistency all", history(2), 1],
  ["cache-replay input.txt --column key --capacity 1,2 --policy lru --rate 5/s", "n,key\n1,a\n2,b\n3,a\n", 0],
])("reruns `%s` only on the same input", async (command, text, code) => {
  write("input.txt", text);
  const saved = read(await saveJson(command)).toString();
  expect(JSON.parse(saved)).toMatchObject({
    rerun: { inputs: [{ file: "input.txt", sha256: sha256(text) }] },
  });
  const reproduced = { code, err: expect.stringContaining("Reproduced") as string };
  expect(await lightcone("rerun result.json --json")).toMatchObject({ ...reproduced, out: saved });

  renameSync(join(path(), "input.txt"), join(path(), "moved.txt"));
  expect(await lightcone("rerun result.json")).toMatchObject({
    code: 3,
    err: expect.stringMatching(/cannot use the input input.txt: there is no such file.*--input/) as string,
  });
  expect(await lightcone("rerun result.json --input moved.txt")).toMatchObject(reproduced);

  write("input.txt", "secret");
  for (const [flags, problem] of [
    ["", "it has changed"],
    [" --input input.txt", "matches no input"],
  ] as const) {
    const again = await lightcone(`rerun result.json --json${flags}`);
    expect([again.code, again.err]).toEqual([3, expect.stringContaining(problem)]);
    expect(again.out + again.err).not.toContain("secret");
  }
});

it("reruns a check of several histories, a directory and a comparison", async () => {
  mkdir("store");
  write("store/history.edn", history(1));
  write("stale.edn", history(2));
  await saveJson("check store missing.edn stale.edn");
  expect((await lightcone("rerun result.json")).err).toMatch(/skipped 1 line.*Reproduced/s);
  await saveJson("check store stale.edn --compare");
  renameSync(join(path(), "store"), join(path(), "archive"));
  expect((await lightcone("rerun result.json --input archive")).err).toContain("Reproduced");
  write("archive/history.edn", history(3));
  expect((await lightcone("rerun result.json --input archive")).code).toBe(3);
});

it("reruns a check of standard input from a file", async () => {
  write("result.json", runOn(history(1), "check", "-", "--json").out);
  expect((await lightcone("rerun result.json")).err).toContain("standard input cannot be verified");
  expect((await run("rerun", "result.json", "--input", write("piped.edn", history(1)))).err).toContain(
    "Reproduced",
  );
});

it("does not open a device that a record names", async () => {
  const inputs = [{ file: "/dev/zero", sha256: sha256("") }];
  const { code, err } = await run("rerun", write("a.json", record({ command: "check", inputs })));
  expect([code, err]).toEqual([3, expect.stringContaining("it is not a regular file")]);
});

it("rejects --input for a result that contains its scenario", async () => {
  const { code, err } = await run("rerun", write("a.json", record({})), "--input", "small.yaml");
  expect([code, err]).toEqual([3, expect.stringContaining("applies only to the results of check")]);
});
