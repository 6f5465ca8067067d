/** A run can stop before its nodes start: after Ctrl+C, the CLI may evaluate a run with no events. */
import { expect, it } from "vitest";
import { DELIVERY_CHECKS } from "../../src/scenario/evaluate/checks.ts";
import { createRun, allMetrics } from "../../src/scenario/index.ts";
import { scaledRuns } from "../thorough.ts";
import { parse } from "./components.ts";
import { drawScenario } from "./draw-scenario.ts";

it("evaluates every metric and check before all nodes have started, and finds no violation", () => {
  for (let seed = 0; seed < scaledRuns(3_000); seed++) {
    const data = { ...drawScenario(seed), metrics: allMetrics().map(({ name }) => name) };
    const run = createRun(
      parse(seed % 2 === 0 ? data : { ...data, checks: [...Object.keys(DELIVERY_CHECKS), "convergence"] }),
    );
    for (const maxEvents of [1, 2, 3]) {
      expect(run.result().verdict, `seed ${seed}`).toBe("unknown");
      run.advance({ maxEvents });
    }
  }
}, 600_000);
