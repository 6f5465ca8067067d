// Runs the custom protocol, then uses the fuzzer to show why its votes must be durable.
import { readFile } from "node:fs/promises";
import { fuzz, simulate } from "lightcone";
import election from "./election.js";

const scenario = await readFile(new URL("election.yaml", import.meta.url));
const programs = [election];

const { verdict, metrics } = await simulate(scenario, { programs });
console.log(
  `One run: ${verdict}, a leader after ${metrics["time-to-leader"]} ms, ${metrics["votes-cast"]} votes`,
);

for (const durable of [true, false]) {
  const result = await fuzz(scenario, {
    programs,
    set: { "cluster.options.durable": durable },
    maxRuns: 300,
  });
  console.log(`Fuzzing with durable: ${durable}: ${result.verdict} after ${result.runs} runs`);
  for (const failure of result.failures) console.log(`${failure.why}\n\n${failure.scenario}`);
}
