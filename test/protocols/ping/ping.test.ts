import { expect, it } from "vitest";
import { runCluster } from "../cluster-of.ts";

it("passes the token around the ring with a 10 ms interval and 5 ms latency", () => {
  const { nodes } = runCluster("ping", { interval: "10ms" }, 3, 100_000);
  expect(nodes.map(({ state }) => state)).toEqual(
    [2, 2, 2].map((received) => ({ intervalUs: 10_000, received })),
  );
});
