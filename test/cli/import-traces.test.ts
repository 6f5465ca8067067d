import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { call, toOtlp, traces } from "../importers/traces/recording.ts";
import { createCliSandbox } from "./command.ts";

const { run, interrupt, runAfter, write, files, path } = createCliSandbox();
const SPANS = toOtlp(
  traces(40, 1, (at) => ({
    service: "web",
    from: at,
    to: at + 102,
    children: [call("web", { service: "db", from: at + 1, to: at + 101 })],
  })),
);

it("writes a scenario, compares its latencies, and repeats its assumptions with every result", async () => {
  const { code, out } = await run("import", write("spans.txt", SPANS), "--out", "system.yaml");
  expect(code).toBe(0);
  expect(out).toMatch(/db\.get +40 +100\sms +100\sms \(\+0%\)/);
  expect(out).toMatch(
    /services\.db\.concurrency: 10000 \(assumed.*\n +With 2 instead, the capacity goes from over \d+\/s to 20\/s/,
  );
  for (const command of ["run", "capacity"]) {
    const result = await run(command, "system.yaml");
    expect(result.out + result.err).toContain("Assumes that `services.db.concurrency` is 10000");
  }
}, 300_000);

it("prints the scenario, with the settings that the user states", async () => {
  const { code, out } = await run(
    "import",
    write("spans.txt", SPANS),
    "--no-rank",
    "--sampling-rate",
    "50%",
    "--set",
    "services.db.concurrency=8",
  );
  expect([code, out]).toEqual([0, expect.stringContaining("concurrency: 8 # measured: stated by you")]);
  expect(out).toMatch(/rate: [12](?:\.\d+)?\/s # measured: 40 requests in [\d.]+ s, in a sample of 50%\n/);
});

it("warns about a stated value that has no effect", async () => {
  const flags = ["--no-rank", "--set", "services.db.cancellable=true"];
  const { err } = await run("import", write("spans.txt", SPANS), ...flags);
  expect(err).toMatch(/! .*cancellable.* has no effect/);
});

it.each([
  [["notes.txt"], "found no spans"],
  [["missing.json"], "missing.json"],
  [["spans.txt", "--set", "services.db.concurency=8"], 'did you mean "concurrency"'],
  [["spans.txt", "--as", "load"], "requires --into"],
  [["spans.txt", "--into", "consensus/first-election", "--no-rank"], "applies only to traces"],
])("writes nothing for %j", async (args, expected) => {
  write("notes.txt", "hello");
  write("spans.txt", SPANS);
  const { code, err } = await run("import", ...args, "--out", "new.yaml");
  expect([code, err]).toEqual([3, expect.stringContaining(expected)]);
  expect(files()).not.toContain("new.yaml");
});

it("points to the import if traces are run as a scenario", async () => {
  write("one.json", SPANS.split("\n")[0]!);
  expect((await run("run", "one.json")).err).toContain("lightcone import one.json");
});

it("writes the scenario without a ranking if Ctrl+C stops that", () => {
  const interrupter = `
    const write = process.stdout.write.bind(process.stdout);
    process.stdout.write = (text, ...rest) => {
      if (String(text).includes("Ranking the")) setTimeout(() => process.kill(process.pid, "SIGINT"), 100);
      return write(text, ...rest);
    };`;
  const traced = resolve("examples/traces/shop-steady.jsonl.gz");
  expect(runAfter(interrupter, "import", traced, "--out", "unranked.yaml").code).toBe(2);
  const text = readFileSync(join(path(), "unranked.yaml"), "utf8");
  expect([text.includes("alternative:"), text.includes("effect:")]).toEqual([true, false]);
}, 300_000);

it("stops on Ctrl+C, and writes nothing", () => {
  const { code } = interrupt(
    300,
    "import",
    resolve("examples/traces/shop-steady.jsonl.gz"),
    "--out",
    "stopped.yaml",
  );
  expect([code, files().includes("stopped.yaml")]).toEqual([2, false]);
});
