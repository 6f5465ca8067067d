import { describe, expect, it } from "vitest";
import { checkLinearizable, models, type AnyModel } from "../../src/checkers/index.ts";
import { toOperations, type HistoryEntry, type Operation } from "../../src/history/index.ts";
import { isLinearizable } from "./brute-force.ts";
import { createModelWorkloads } from "./model-workloads.ts";
import { createDraw, randomHistory, type Draw, type ModelWorkload, type Shape } from "./random-history.ts";
import { scaledRuns } from "../thorough.ts";

const HISTORIES = scaledRuns(700);

/**
 * Each test compares the checker with a brute-force search on the same small random histories. A failure prints the
 * seed.
 */
describe.each(createModelWorkloads().map((kind) => [`${kind.model}, ${kind.about}`, kind] as const))(
  "%s",
  (_, kind) => {
    const histories = Array.from({ length: HISTORIES }, (__, seed) => {
      const entries = smallHistory(kind, createDraw(seed));
      return { seed, entries, isValid: isLinearizable(kind.model, entries) };
    });
    const model = models[kind.model]!;

    it("agrees with brute force, with and without the fast path", () => {
      for (const { seed, entries, isValid } of histories) {
        const verdicts = [model, withoutQuickDecision(model)].map((variant) => verdictOf(entries, variant));
        const expected = isValid ? "valid" : "invalid";
        expect({ seed, verdicts }).toEqual({ seed, verdicts: [expected, expected] });
      }
      const valid = histories.filter(({ isValid }) => isValid).length;
      expect(Math.min(valid, HISTORIES - valid)).toBeGreaterThanOrEqual(HISTORIES / 70);
    });

    it("reports the shortest invalid prefix", () => {
      for (const { seed, entries, isValid } of histories) {
        if (isValid) continue;
        for (const variant of [model, withoutQuickDecision(model)]) {
          const witness = checkLinearizable(toOperations(entries), variant).witness!;
          const found = [witness.entries, witness.entries - 1].map((length) =>
            isLinearizable(kind.model, entries.slice(0, length)),
          );
          expect({ seed, found, isShortest: witness.isShortest }).toEqual({
            seed,
            found: [false, true],
            isShortest: true,
          });
          expect(witness.culprit.completeEntry).toBe(witness.entries - 1);
        }
      }
    });

    it("returns a linearization that the model allows and that respects real time", () => {
      for (const { seed, entries, isValid } of histories) {
        if (!isValid) continue;
        const { orders } = checkLinearizable(toOperations(entries), model, { wantsOrder: true });
        for (const { order } of orders!)
          expect({ seed, why: whyNotOrder(order, model) }).toEqual({ seed, why: "" });
      }
    });
  },
);

function smallHistory(kind: ModelWorkload, draw: Draw): HistoryEntry[] {
  const shape: Shape = {
    operations: 2 + draw(8),
    processes: 1 + draw(5),
    keys: draw(3),
    info: draw(4) * 15,
    fail: draw(2) * 10,
    corrupted: draw(3) * 12,
  };
  return randomHistory(kind, shape, draw);
}

function verdictOf(entries: readonly HistoryEntry[], model: AnyModel): string {
  return checkLinearizable(toOperations(entries), model).verdict;
}

function withoutQuickDecision(model: AnyModel): AnyModel {
  const { decide: _, ...slow } = model;
  return slow;
}

function whyNotOrder(order: readonly Operation[], model: AnyModel): string {
  let state: unknown = model.init;
  let latestInvoke = -1;
  for (const operation of order) {
    state = model.step(state, operation);
    if (state === undefined) return `${operation.f} of entry ${operation.invokeEntry} is not possible there`;
    if (operation.type !== "info" && operation.completeEntry < latestInvoke)
      return `${operation.f} comes too late`;
    latestInvoke = Math.max(latestInvoke, operation.invokeEntry);
  }
  return "";
}
