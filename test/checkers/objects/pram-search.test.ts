import { expect, it } from "vitest";
import { checkLevels, models } from "../../../src/checkers/index.ts";
import { withInitialValue } from "../../../src/checkers/initial-value.ts";
import { checkPramBySearch } from "../../../src/checkers/objects/check-by-search.ts";
import { toOperations, type Operation, type Value } from "../../../src/history/index.ts";
import { createModelWorkloads } from "../model-workloads.ts";
import { createDraw, randomHistory } from "../random-history.ts";
import { scaledRuns } from "../../thorough.ts";

type Step = (held: readonly Value[], operation: Operation) => [answer: Value, held: readonly Value[]];

/** Reference models of a queue and a counter. Each returns the result and the next state. */
const objects: Record<string, Step> = {
  queue: (held, { f, input }) =>
    f === "enqueue" ? [input, [...held, input]] : [held[0] ?? null, held.slice(1)],
  counter(held, { f, input }) {
    const now = (held[0] ?? 0) as number;
    const next = now + (f === "dec" ? -1 : 1) * ((input as number | null) ?? 1);
    return f === "read" ? [now, held] : [input, [next]];
  },
};

/**
 * Checks PRAM by definition: for each process, some order of all operations respects every process order and produces
 * that process's results.
 */
function isPram(operations: readonly Operation[], step: Step): boolean {
  const canOrder = (left: readonly Operation[], held: readonly Value[], own: number): boolean =>
    left.every(({ process }) => process !== own) ||
    left.some((operation) => {
      if (left.some(({ process, index }) => process === operation.process && index < operation.index))
        return false;
      const [answer, next] = step(held, operation);
      const isRight = operation.process !== own || answer === operation.output;
      return (
        isRight &&
        canOrder(
          left.filter((one) => one !== operation),
          next,
          own,
        )
      );
    });
  return operations.every(({ process }) => canOrder(operations, [], process));
}

it.each(["queue", "counter"])("PRAM of a %s matches its definition", (model) => {
  let valid = 0;
  const count = scaledRuns(300);
  for (let seed = 0; seed < count; seed++) {
    const draw = createDraw(seed);
    const kind = createModelWorkloads().find((one) => one.model === model)!;
    const shape = { operations: 6, processes: 3, keys: 0, info: 0, fail: 0, corrupted: 40 };
    const operations = toOperations(randomHistory(kind, shape, draw));
    const isValid = isPram(operations, objects[model]!);
    const { results } = checkLevels(operations, models[model]!, "all");
    expect({ seed, verdict: results["pram"]!.verdict }).toEqual({
      seed,
      verdict: isValid ? "valid" : "invalid",
    });
    if (isValid) valid++;
    else expect(results["causal-memory"]!.verdict).toBe("invalid");
  }
  expect(Math.min(valid, count - valid)).toBeGreaterThan(count / 40);
});

it("the PRAM search reports no false violation if keys have different initial values", () => {
  const model = withInitialValue(models["kv"]!, (key) => (key === "x" ? "a" : "b"));
  const entry = { process: 0, f: "get", key: "x" };
  const read = toOperations([
    { ...entry, type: "invoke", value: null },
    { ...entry, type: "ok", value: "a" },
  ]);
  expect(model.ok && checkPramBySearch(read, model.value, {}, () => "")?.verdict).not.toBe("invalid");
});
