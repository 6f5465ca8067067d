import { expect, it } from "vitest";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { scaledRuns } from "../thorough.ts";
import { checkRun } from "./check-run.ts";
import { components, stores, systemOf, tryParse } from "./components.ts";
import type { Generated } from "./draw-scenario.ts";
import { drawFields, type Data } from "./draw-value.ts";

const manager = components.find(({ name }) => name === "failover-manager")!;
const BASE = { manages: "db", coordinator: "c", loopInterval: "100ms", ttl: "400ms", retryTimeout: "150ms" };
const { accepts } = manager.calls(manager.options.parse(BASE)).find(({ system }) => system === "c")!;
const MEMBERS = ["c1", "c2", "c3"];

/** Adds random options from the schema to `base`, leaving out those in `fixed`. */
function drawOptions(base: Data, fixed: readonly string[], random: FuzzRandom): Data {
  const fields = Object.fromEntries(Object.entries(manager.fields).filter(([key]) => !fixed.includes(key)));
  const isValid = (parsed: unknown): boolean => manager.problems(parsed, ["m1", "m2", "m3"]).length === 0;
  return drawFields(base, fields, manager.options, random, { nodes: MEMBERS, words: MEMBERS }, isValid);
}

// A manager with a coordinator needs two particular systems, which `drawScenario` rarely generates.
it.each(stores.filter(({ program }) => accepts!(program)))(
  "a failover manager with random options works with $name as its coordinator",
  (coordinator) => {
    let valid = 0;
    for (let seed = 0; seed < scaledRuns(30); seed++) {
      const random = new FuzzRandom(String(seed), coordinator.name);
      const options = drawOptions(BASE, ["preset", ...Object.keys(BASE)], random);
      const own = drawOptions(options, Object.keys(options), random);
      const shared = manager.program.config!.sharedOptions!;
      const m1 = Object.fromEntries(Object.entries(own).filter(([key]) => !shared.includes(key)));
      const data: Generated = {
        lightcone: 2,
        title: "Managed store",
        seed,
        services: {
          db: { program: "primary-backup", nodes: 3, options: { failover: "managed", mode: "async" } },
          m: { ...systemOf(manager, options, 3), nodeOptions: { m1 } },
          c: systemOf(coordinator, {}, coordinator.name === "single-node" ? 1 : 3),
        },
        clients: { app: { calls: "db", discovery: "m", rate: "20/s" } },
        network: random.chance(0.5) ? { connections: {} } : {},
        faults: [
          { at: "500ms", [random.pick(["crash", "pause"])]: random.pick(["c", "c1", "db2"]), for: "600ms" },
          { at: "1200ms", [random.pick(["crash", "disk-stall"])]: "db1" },
          { at: "1800ms", admin: "m2", command: random.pick(manager.program.admin!.commands) },
        ],
        run: { until: "2500ms", limits: { events: 40_000 } },
      };
      if (tryParse(data) === undefined) continue;
      valid++;
      expect(checkRun(data).failures, JSON.stringify(data)).toEqual([]);
    }
    expect(valid).toBeGreaterThan(0);
  },
);
