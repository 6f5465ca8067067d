import { expect, test } from "vitest";
import { formHash, parseScenarioRef } from "../../../../src/ui/views/experiments/experiment-urls.ts";
import { parseRoute } from "../../../../src/ui/shared/navigation/route.ts";

test.each([
  { of: "consensus/split-vote" },
  { of: "consensus/split-vote", seed: "7", set: [["loss", "0.1"]] as const },
  { of: "x/pVJNb9s-_w" },
])("round-trips a fuzz URL: %j", (urlParams) => {
  const route = parseRoute(formHash("fuzz", urlParams), "");
  expect(route.page === "fuzz" && parseScenarioRef(route.of, route.query)).toEqual(urlParams);
});
