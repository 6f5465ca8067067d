import { expect, it } from "vitest";
import { scaledRuns } from "../thorough.ts";
import { checkRun } from "./check-run.ts";
import { drawScenario } from "./draw-scenario.ts";

/** `npm run soak` checks 20,000 scenarios. `SOAK_FROM=5000 SOAK_RUNS=100 npm run soak` checks seeds 5000 to 5099. */
const isSoak = process.env["SOAK"] === "1";
const FIRST_SEED = Number(process.env["SOAK_FROM"] ?? 0);
const RUNS = Number(process.env["SOAK_RUNS"] ?? (isSoak ? 20_000 : scaledRuns(5_000)));
const BATCH = 500;

const batches = Array.from({ length: Math.ceil(RUNS / BATCH) }, (_, index) => [
  FIRST_SEED + index * BATCH,
  FIRST_SEED + Math.min(RUNS, (index + 1) * BATCH) - 1,
]);

it("generates services with and without space in their queue", () => {
  const sizes = new Set<unknown>();
  const hasSpace = (): boolean => sizes.values().some((size) => Number(size) > 0);
  for (let seed = 0; seed < BATCH && !(sizes.has(0) && hasSpace()); seed++)
    for (const { program, queueSize } of Object.values(drawScenario(seed).services))
      if (program === "service") sizes.add(queueSize);
  expect(sizes).toContain(0);
  expect(hasSpace()).toBe(true);
});

it.each(batches)(
  "generated scenarios %i to %i run without a crash, a hang, a false violation or an impossible metric",
  (first, last) => {
    const failed: number[] = [];
    let stoppedEarly = 0;
    for (let seed = first; seed <= last; seed++) {
      const scenario = drawScenario(seed);
      const findings = checkRun(scenario);
      if (findings.stoppedEarly) stoppedEarly++;
      if (findings.failures.length === 0) continue;
      failed.push(seed);
      // JSON is valid YAML. To reproduce, save the last line to a file and pass it to `lightcone run`.
      console.error(
        `${findings.failures.map((failure) => `# seed ${seed}: ${failure}\n`).join("")}${JSON.stringify(scenario)}`,
      );
    }
    if (isSoak)
      console.log(
        `seeds ${first} to ${last}: ${failed.length} failed, ${stoppedEarly} reached the event limit`,
      );
    expect(failed).toEqual([]);
  },
  600_000,
);
