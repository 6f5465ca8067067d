import { Command } from "commander";
import { beforeAll, expect, it, vi } from "vitest";
import { COMMAND_GROUPS } from "../../src/cli/commands/index.ts";
import { toOtlp } from "../importers/traces/recording.ts";
import { createCliSandbox } from "./command.ts";
import { small } from "./scenarios.ts";

const { run, runAfter, write } = createCliSandbox();

const commands = COMMAND_GROUPS.flatMap((group) => group.commands);
const examples = commands.flatMap((entry) => entry.examples.map((example) => ({ ...entry, example })));

/** Commands that run until they are interrupted. Their examples are only parsed. */
const SERVERS = ["serve", "worker"];

/** Flags that end a long search early, but only after it has validated its input. */
const LIMITS: Readonly<Record<string, readonly string[]>> = {
  fuzz: ["--max-runs", "2"],
  "model-check": ["--max-states", "100"],
  optimize: ["--max-runs", "4"],
  "rare-event": ["--splits", "2", "--max-runs", "1"],
  sensitivity: ["--trajectories", "2", "--samples", "0"],
  shrink: ["--max-runs", "2"],
  threshold: ["--max-runs", "2"],
};

const split = (line: string): string[] => line.match(/"[^"]*"|\S+/g)!.map((word) => word.replaceAll('"', ""));

beforeAll(async () => {
  write("orders.yaml", small);
  write("timeline.csv", "time,target,event\n1s,n1,crash\n");
  write("latency.json", '{"data":{"result":[{"metric":{},"values":[[1709333530,"0.1"]]}]}}');
  write("traces.jsonl", toOtlp([{ service: "web", from: 0, to: 10 }]));
  write("keys.txt", "a\nb\na\n");
  write(
    "history.edn",
    "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n",
  );
  await run(...split("sweep orders.yaml --seeds 2 --out runs.csv"));
  for (const shard of [1, 2])
    await run(...split(`sweep orders.yaml --seeds 2 --shard ${shard}/2 --out shard-${shard}.json`));
});

it("lists the commands by task in 80 columns", async () => {
  const { code, out } = await run("help");
  expect(code).toBe(0);
  expect(out).toMatch(/^Find bugs:\n {2}fuzz +Search random faults/m);
  expect(out.match(/(?<=^ {2})[a-z][a-z-]+(?= {2})/gm)).toEqual(commands.map(({ name }) => name));
  expect(out.split("\n").filter((line) => line.length > 80)).toEqual([]);
});

it("rejects help for an unknown command", async () => {
  const { code, err } = await run("help", "swep");
  expect(code).toBe(3);
  expect(err).toContain("Did you mean sweep?");
});

it.each(commands)("shows an example in the help of $name", async ({ name }) => {
  expect((await run(name, "--help")).out).toMatch(new RegExp(`^Examples?:\\n  lightcone ${name}\\b`, "m"));
});

it.each(examples.filter(({ name }) => !SERVERS.includes(name)))(
  "runs $example",
  async ({ name, example }) => {
    const { code, err } = await run(...split(example), ...(LIMITS[name] ?? []));
    expect([0, 1, 2], err).toContain(code);
  },
);

it.each(examples.filter(({ name }) => SERVERS.includes(name)))(
  "parses $example",
  async ({ example, load }) => {
    const command = new Command().exitOverride();
    (await load())(command, () => undefined);
    const action = vi.fn<() => void>();
    command.action(action).parse(split(example).slice(1), { from: "user" });
    expect(action).toHaveBeenCalledOnce();
  },
);

it.each(["--version", "--help"])("%s loads less than 500 kB of code", (flag) => {
  const hooks = `
    import { writeSync } from "node:fs";
    export async function load(url, context, next) {
      const loaded = await next(url, context);
      writeSync(2, (loaded.source?.length ?? 0) + "\\n");
      return loaded;
    }`;
  const url = `data:text/javascript,${encodeURIComponent(hooks)}`;
  const { code, err } = runAfter(
    `import { register } from "node:module"; register(${JSON.stringify(url)});`,
    flag,
  );
  const bytes = err.match(/^\d+$/gm)!.reduce((sum, size) => sum + Number(size), 0);
  expect(code).toBe(0);
  expect(bytes).toBeGreaterThan(0);
  expect(bytes).toBeLessThan(500_000);
});
