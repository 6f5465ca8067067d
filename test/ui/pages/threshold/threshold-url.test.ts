import { expect, test } from "vitest";
import { thresholdHash, parseThresholdUrl } from "../../../../src/ui/views/experiments/experiment-urls.ts";
import { parseRoute } from "../../../../src/ui/shared/navigation/route.ts";

test.each([
  { of: "overload/metastable-failure" },
  { of: "overload/retry-storm", seed: "7", set: [["load", "90/s"]] as const, range: "10/s..300/s" },
  { of: "x/pVJNb9s-_w", range: "10/s..300/s" },
])("round-trips a threshold URL: %j", (urlParams) => {
  const route = parseRoute(thresholdHash(urlParams), "");
  expect(route.page === "threshold" && parseThresholdUrl(route.of, route.query)).toEqual(urlParams);
});
