import type { RawScenario } from "../fuzz/fuzz-target.ts";
import { numbersIn, stringsIn } from "./names.ts";
import { rankOfFault } from "./simpler-faults.ts";
import type { Sketch } from "./sketch.ts";
import { complexityOfTimes } from "./timeline.ts";

/**
 * Returns whether `one` is a smaller scenario than `other`. The order is total and compares, in turn:
 *
 * 1. The numbers of faults, operations, nodes, clients and settings.
 * 2. The simplicity of the faults and operations.
 * 3. The roundness of the times and the size of the values.
 * 4. The seed and the text, to break ties.
 */
export function isSmaller(one: Sketch, other: Sketch): boolean {
  const [a, b] = [sizesOf(one), sizesOf(other)];
  const at = a.findIndex((size, index) => size !== b[index]);
  return at < 0 ? textOf(one) < textOf(other) : a[at]! < b[at]!;
}

function sizesOf(sketch: Sketch): readonly number[] {
  const { rest, faults, script } = sketch;
  const cluster = (rest["cluster"] ?? {}) as RawScenario;
  const workload = (rest["workload"] ?? {}) as RawScenario;
  return [
    faults.length,
    script.length,
    countOf(cluster["nodes"] ?? 3),
    countOf(workload["clients"] ?? 1),
    stringsIn(rest).length,
    faults.reduce((sum, { action }) => sum + rankOfFault(action), 0),
    stringsIn(faults.map(({ action }) => action)).length,
    stringsIn(script.map(({ action }) => action)).length,
    complexityOfTimes(sketch),
    numbersIn(script.map(({ action }) => action)).reduce((sum, number) => sum + number, 0),
  ];
}

function countOf(countOrNames: unknown): number {
  return typeof countOrNames === "number" ? countOrNames : (countOrNames as readonly unknown[]).length;
}

function textOf({ faults, script, rest }: Sketch): string {
  const { seed = 1, ...others } = rest;
  return `${String(seed).padStart(9)}${JSON.stringify([faults, script, others])}`;
}
