import { expect, it } from "vitest";
import { migrateArguments } from "../../src/scenario/migrate/v1-commands.ts";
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
  expect(migrateArguments(old.split(" ")).join(" ")).toBe(current);
  const { out } = await run("help", old.split(" ")[0]!);
  expect(out).toContain(`Usage: lightcone ${current.split(" ")[0]!} `);
  expect(flagsIn(out)).toEqual(expect.arrayContaining(flagsIn(current)));
  expect(flagsIn(out).filter((flag) => flagsIn(old).includes(flag))).toEqual([]);
});

it.each(["run verify --until 1s", "run -- --why", "fuzz --keep-going", "list --time", "constructor --time"])(
  "leaves `%s` unchanged",
  (line) => expect(migrateArguments(line.split(" ")).join(" ")).toBe(line),
);

it("gives the same output under the old and the current names", async () => {
  write("small.yaml", small);
  const current = await run("check-determinism", "small.yaml", "--time-limit", "1h");
  expect(current.code).toBe(0);
  expect(await run("verify", "small.yaml", "--time", "1h")).toEqual(current);
});

it.each([
  ["run|--why|--metric|throughput of c1", "run|--explain|--metric|goodput of c1"],
  ["sweep|--metric=throughput|--time=1s", "sweep|--metric=goodput|--time-limit=1s"],
  ["boundary|--until|metric(throughput) > 5/s", "threshold|--condition|metric(goodput) > 5/s"],
  [
    "cheapest|--keep|comes-back|--cost|inside mean",
    "optimize|--constraint|recovered|--minimize|in-flight mean",
  ],
  ["rare|--watch|waiting + busy of lag", "rare-event|--gauge|queue-length + active of lag"],
  ["run|throughput|--why|--|--metric|throughput", "run|throughput|--explain|--|--metric|throughput"],
  ["run|--explain|--metric|throughput", "run|--explain|--metric|throughput"],
])("converts metric names only next to an old command or flag: %s", (old, current) => {
  expect(migrateArguments(old.split("|"))).toEqual(current.split("|"));
});

it("prints a notice only if it reads `throughput` as `goodput`", async () => {
  write("small.yaml", small);
  const stderrOf = async (flag: string, metric: string): Promise<string> =>
    (await run("run", "small.yaml", flag, "1h", "--metric", metric)).err;
  expect(await stderrOf("--time", "throughput")).toContain('"throughput" is read as "goodput"');
  expect(await stderrOf("--time", "goodput")).toBe("");
  expect(await stderrOf("--time-limit", "throughput")).toBe("");
});

it("prints a notice if `throughput` has different meanings in the file and on the command line", async () => {
  write(
    "old.yaml",
    "{ lightcone: 1, title: T, services: { s: {} }, clients: { c: { calls: s, rate: 9/s } }, run: { until: 1s } }",
  );
  expect((await run("run", "old.yaml", "--metric", "throughput")).err).toContain('it means "goodput"');
  expect((await run("run", "old.yaml", "--metric", "goodput")).err).toBe("");
});
