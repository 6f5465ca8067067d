// `npm test` runs the first seeds of each sweep and compares the exact values with their pins. `npm run validate` runs
// all seeds and also checks the tolerances. `npm run update-pins` does the same, and replaces the pins of the sweeps
// that meet their tolerances.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { SweepRow } from "../../src/experiments/index.ts";
import { isThorough } from "../thorough.ts";
import { cost } from "./cost.ts";
import { endpoints } from "./endpoints.ts";
import { measured } from "./measured.ts";
import { countPinnedSeeds, readPins, writePins } from "./pins.ts";
import { protection } from "./protection.ts";
import { published, type Published } from "./published.ts";
import { queues } from "./queues.ts";
import { quorums } from "./quorums.ts";
import { discovery } from "./discovery.ts";
import { replicaSets } from "./replica-sets.ts";
import { realTime } from "./real-time.ts";
import { schemas } from "./schemas.ts";
import { shards } from "./shards.ts";
import { transport } from "./transport.ts";
import { routes } from "./routes.ts";
import { storage } from "./storage.ts";
import { retries } from "./retries.ts";
import { commandOf, Sweeper } from "./sweeps.ts";
import { formatFigureValue, tableHead, tableRow } from "./table.ts";
import { transients } from "./transients.ts";

const isUpdating = process.env["UPDATE_PINS"] === "1";
if (isUpdating && !isThorough)
  throw new Error("pins change only in a full validation: run `npm run update-pins`");

const experiments = [
  ...published,
  ...quorums,
  ...measured,
  ...queues,
  ...protection,
  ...retries,
  ...transients,
  ...endpoints,
  ...replicaSets,
  ...discovery,
  ...shards,
  ...routes,
  ...schemas,
  ...transport,
  ...realTime,
  ...cost,
  ...storage,
];
const names = experiments.map(({ what }) => what);
const pins = readPins();
const table: string[] = [];
let sweeper: Sweeper;

beforeAll(async () => {
  sweeper = await Sweeper.create();
});

afterAll(async () => {
  await sweeper.close();
  if (table.length > 0) console.log(["", tableHead, ...table].join("\n"));
});

describe("published and measured results", () => {
  for (const experiment of experiments) {
    const { what, source, sweep, figures } = experiment;
    test(`${what} (${source})`, async () => {
      const pinnedSeeds = countPinnedSeeds(sweep.seeds);
      const rows = await sweeper.run(isThorough ? sweep : { ...sweep, seeds: pinnedSeeds });
      if (isThorough) expect(checkTolerances(experiment, rows), commandOf(sweep)).toEqual([]);

      const values = figures.map((figure) => `${figure.name}\t${figure.measure(rows.slice(0, pinnedSeeds))}`);
      if (isUpdating) writePins(pins.set(what, values), names);
      expect(values, "The results changed. If that is intended, run `npm run update-pins`").toEqual(
        pins.get(what),
      );
    });
  }

  test("every experiment has its own pins, and every pin has an experiment", () => {
    expect([...readPins().keys()]).toEqual(names);
  });
});

/** Adds the figures to the printed table, and returns a message for each one that misses its tolerance. */
function checkTolerances({ what, figures }: Published, rows: readonly SweepRow[]): string[] {
  return figures.flatMap((figure) => {
    const value = figure.measure(rows);
    const isPrecise = (figure.precision?.(rows) ?? 0) <= 1;
    const isMet = value >= figure.low && value <= figure.high && isPrecise;
    table.push(tableRow(what, figure, value, isMet));
    const note = isPrecise ? "" : ", and its interval is too wide";
    return isMet ? [] : [`${figure.name} is ${formatFigureValue(value)} ${figure.unit}${note}`];
  });
}
