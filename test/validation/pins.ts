/**
 * The exact values from the first seeds of each validation sweep, stored in `pins.tsv`. Runs are deterministic, so an
 * unchanged pin is evidence that the model behaves as it did when the full sweep last met its tolerances.
 */
import { readFileSync, writeFileSync } from "node:fs";

const FILE = "test/validation/pins.tsv";

/** Pins by experiment name, each formatted as `figure<TAB>value`. */
export type Pins = Map<string, string[]>;

/** Returns how many of a sweep's seeds are pinned. */
export function countPinnedSeeds(seeds: number): number {
  return Math.min(200, Math.ceil(seeds / 20));
}

export function readPins(): Pins {
  const pins: Pins = new Map();
  for (const line of readFileSync(FILE, "utf8").split(/\r?\n/).filter(Boolean)) {
    const [name, ...pin] = line.split("\t") as [string, ...string[]];
    pins.set(name, [...(pins.get(name) ?? []), pin.join("\t")]);
  }
  return pins;
}

/** Writes the pins of the named experiments, in that order. */
export function writePins(pins: Pins, names: readonly string[]): void {
  writeFileSync(
    FILE,
    names.flatMap((name) => pins.get(name)?.map((pin) => `${name}\t${pin}\n`) ?? []).join(""),
  );
}
