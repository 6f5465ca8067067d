import { expect, test } from "vitest";
import { findNamedModel, MAP_MODELS } from "../../../src/checkers/hierarchy.ts";
import { modelNameForUrl } from "../../../src/ui/views/consistency-map/model-url.ts";

test("looks up a name in the run's model family first, then in the other", () => {
  expect(findNamedModel("causal", "transactions")!.id).toBe("transactions.causal");
  expect(findNamedModel("causal", "objects")!.id).toBe("causal");
  expect(findNamedModel("serializable", "transactions")!.id).toBe("transactions.serializable");
  expect(findNamedModel("serializable", "objects")!.id).toBe("transactions.serializable");
  expect(findNamedModel("pram", "transactions")!.id).toBe("pram");
  expect(findNamedModel("eventual", "objects")).toBeUndefined();
});

test("round-trips every model through its URL name", () => {
  for (const family of ["objects", "transactions", undefined] as const)
    for (const { id } of MAP_MODELS) expect(findNamedModel(modelNameForUrl(id, family), family)!.id).toBe(id);
  expect(modelNameForUrl("causal", "objects")).toBe("causal");
});
