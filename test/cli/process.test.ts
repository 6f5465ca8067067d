import { expect, it, vi } from "vitest";
import { small } from "./scenarios.ts";
import { createCliSandbox } from "./command.ts";
import { isThorough } from "../thorough.ts";

const { run, runAfter, runAlone, write } = createCliSandbox();

/** Most tests run commands in the test process. Comparing these with the built CLI shows that both behave the same. */
const commands = [
  ["run", "small.yaml", "--seed", "3"],
  ["run", "small.yaml", "--sede", "3", "--json"],
  ["list"],
  ["check", "bad.jsonl", "--model", "register"],
  ["--help"],
];
it.each((isThorough ? commands : commands.slice(0, 3)).map((words) => [words]))(
  "the built CLI gives the same output and exit code as an in-process run: %j",
  async (args) => {
    write("small.yaml", small);
    write(
      "bad.jsonl",
      '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"read","value":7}',
    );
    const { out, ...others } = runAlone(...args);
    const here = await run(...args);
    expect({ ...here, out: withoutWallTime(here.out) }).toEqual({ ...others, out: withoutWallTime(out) });
  },
);

it.each([1, 2])("stops a run of a sweep before one of %d workers runs out of memory", (workers) => {
  write(
    "large.yaml",
    `lightcone: 2
title: Large
services: { s: { serviceTime: 1s } }
clients: { p: { calls: s, rate: 1/s } }
run: { until: 20s }`,
  );
  const { code, out } = runAfter(
    'import { setFlagsFromString } from "node:v8"; setFlagsFromString("--max-old-space-size=64");',
    ...`sweep large.yaml --vary clients.p.rate=1/s,100000/s --workers ${workers} --json`.split(" "),
  );
  const { cells } = JSON.parse(out) as { cells: { stoppedEarly: number }[] };
  expect([code, cells.map(({ stoppedEarly }) => stoppedEarly)]).toEqual([2, [0, 10]]);
});

it.each([
  ["run", "1000s", 2],
  ["compare", "1000s", 2],
  ["run", "1s", 0],
])("%s of %s with a small heap exits with code %d", (command, until, expected) => {
  write(
    "long.yaml",
    `lightcone: 2
title: Long
services: { s: { serviceTime: 10us } }
clients: { p: { calls: s, rate: 5000/s } }
run: { until: ${until} }`,
  );
  vi.stubEnv("NODE_OPTIONS", "--max-old-space-size=64");
  const { code, out } = runAlone(command, "long.yaml");
  vi.unstubAllEnvs();
  expect([code, out.includes("Stopped early")]).toEqual([expected, expected === 2]);
});

function withoutWallTime(text: string): string {
  return text.replaceAll(/(simulated|evaluated) in [\d.,]+ m?s/g, "");
}
