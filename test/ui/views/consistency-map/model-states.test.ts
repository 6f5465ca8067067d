import { expect, test } from "vitest";
import type { LevelResult } from "../../../../src/checkers/index.ts";
import type { RunLevels } from "../../../../src/ui/views/consistency-map/levels-store.ts";
import {
  computeModelStates,
  defaultModelId,
  witnessedBy,
} from "../../../../src/ui/views/consistency-map/model-states.ts";
import { withImpliedResults } from "../../../../src/checkers/hierarchy.ts";

const valid: LevelResult = { verdict: "valid", why: "an order exists" };
const invalid: LevelResult = {
  verdict: "invalid",
  why: "no order exists",
  witness: { operations: [], relations: [] },
};

function levels(family: RunLevels["family"], results: Record<string, LevelResult>): RunLevels {
  const known = withImpliedResults(family, results);
  const rest = {
    entries: 2,
    operations: 1,
    anomalies: [],
    phase: "done",
    elapsedMs: 1,
  } as const;
  return { family, results: known, ...rest };
}

test("derives a strict serializability violation from a linearizability violation, and leaves other transactional models unchecked", () => {
  const lit = computeModelStates(levels("objects", { linearizable: invalid, sequential: valid }), undefined);
  expect(lit["linearizable"]).toMatchObject({ status: "violated" });
  expect(lit["transactions.strict-serializable"]).toMatchObject({
    status: "violated",
    follows: "linearizable",
  });
  expect(lit["transactions.serializable"]!.status).toBe("idle");
  expect(witnessedBy("transactions.strict-serializable", lit)).toBe("linearizable");
});

test("derives nothing about transactions from linearizability", () => {
  const lit = computeModelStates(levels("objects", { linearizable: valid }), undefined);
  expect(lit["pram"]).toMatchObject({ status: "holds", follows: "linearizable" });
  expect(lit["transactions.strict-serializable"]!.status).toBe("idle");
});

test("distinguishes the causal models of the two families", () => {
  const lit = computeModelStates(levels("transactions", { causal: invalid }), undefined);
  expect(lit["transactions.causal"]!.status).toBe("violated");
  expect(lit["causal"]!.status).toBe("idle");
  expect(lit["transactions.prefix"]).toMatchObject({ status: "violated", follows: "transactions.causal" });
  expect(witnessedBy("transactions.prefix", lit)).toBe("transactions.causal");
});

test("initially selects a model at the boundary between violated and satisfied", () => {
  const held = { "writes-follow-reads": valid, "read-your-writes": valid, "monotonic-writes": valid };
  const broken = levels("objects", {
    linearizable: invalid,
    "monotonic-reads": invalid,
    causal: valid,
    ...held,
  });
  expect(defaultModelId(computeModelStates(broken, undefined))).toBe("monotonic-reads");
  expect(defaultModelId(computeModelStates(levels("objects", { linearizable: valid }), undefined))).toBe(
    "linearizable",
  );
});

test("sets the convergence state only from the convergence check", () => {
  const of = (verdict: "valid" | "invalid"): string =>
    computeModelStates(levels("objects", { linearizable: valid }), {
      name: "convergence",
      verdict,
      why: "",
      description: "",
    })["convergence"]!.status;
  expect(of("valid")).toBe("holds");
  expect(of("invalid")).toBe("violated");
  expect(computeModelStates(undefined, undefined)["convergence"]!.status).toBe("idle");
});

test("marks a violation as implied by a weaker one even if it has its own witness", () => {
  const lit = computeModelStates(
    levels("transactions", { "strict-serializable": invalid, serializable: invalid }),
    undefined,
  );
  expect(lit["transactions.strict-serializable"]).toMatchObject({ follows: "transactions.serializable" });
  expect(lit["transactions.serializable"]!.follows).toBeUndefined();
  expect(witnessedBy("transactions.strict-serializable", lit)).toBe("transactions.strict-serializable");
});
