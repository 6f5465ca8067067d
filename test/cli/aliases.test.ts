import { expect, it } from "vitest";
import { resolveAliases } from "../../src/cli/aliases.ts";
import { createCliSandbox } from "./command.ts";
import { small } from "./scenarios.ts";

const { run, write } = createCliSandbox();

const flagsIn = (text: string): string[] => text.match(/--[a-z][a-z-]*/g) ?? [];

it.each([
  ["boundary --until --share --time --runs", "threshold --condition --probability --time-limit --max-runs"],
  [
    "cheapest --keep --cost --share --time --runs",
    "optimize --constraint --minimize --probability --time-limit --max-runs",
  ],
  [
    "rare --watch --reach --calm --effort --time --runs",
    "rare-event --gauge --threshold --baseline --splits --time-limit --max-runs",
  ],
  ["explore --states --orders --time", "model-check --max-states --count-interleavings --time-limit"],
  ["claims --time", "compare --time-limit"],
  ["verify --time", "check-determinism --time-limit"],
  ["cache --entries", "cache-replay --capacity"],
  ["sensitivity --walks --points --time", "sensitivity --trajectories --samples --time-limit"],
  ["check --stale-by --level --time", "check --max-staleness --consistency --time-limit"],
  ["run --why --steady --time --runs", "run --explain --steady-state --time-limit --max-runs"],
  ["run --repeat 2% --repeat 20", "run --precision 2% --seeds 20"],
  ["run --repeat=2% --repeat=20", "run --precision=2% --seeds=20"],
  ["sweep --against=a=b --time --runs", "sweep --baseline=a=b --time-limit --max-runs"],
  ["export --to --time", "export --format --time-limit"],
  ["fuzz --time --runs", "fuzz --time-limit --max-runs"],
  ["shrink --runs", "shrink --max-runs"],
])("accepts `%s`, but lists only the current names", async (old, current) => {
  expect(resolveAliases(old.split(" ")).join(" ")).toBe(current);
  const { out } = await run("help", old.split(" ")[0]!);
  expect(out).toContain(`Usage: lightcone ${current.split(" ")[0]!} `);
  expect(flagsIn(out)).toEqual(expect.arrayContaining(flagsIn(current)));
  expect(flagsIn(out).filter((flag) => flagsIn(old).includes(flag))).toEqual([]);
});

it.each(["run verify --until 1s", "run -- --why", "fuzz --keep-going", "list --time", "constructor --time"])(
  "leaves `%s` unchanged",
  (line) => expect(resolveAliases(line.split(" ")).join(" ")).toBe(line),
);

it("gives the same output under the old and the current names", async () => {
  write("small.yaml", small);
  const current = await run("check-determinism", "small.yaml", "--time-limit", "1h");
  expect(current.code).toBe(0);
  expect(await run("verify", "small.yaml", "--time", "1h")).toEqual(current);
});
