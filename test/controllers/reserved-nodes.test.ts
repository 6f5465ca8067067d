import { describe, expect, it } from "vitest";
import { Trace } from "../../src/kernel/index.ts";
import { Cluster } from "../../src/runtime/index.ts";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { textOf, type Setup } from "./scenario.ts";

function clusterOf(setup: Setup): Cluster {
  return createRun(open(textOf(setup))).cluster;
}

describe("reserved nodes", () => {
  it("have no disk, timers or random stream until a replica starts, even after a rewind", () => {
    const original = clusterOf({
      shop: "replicas: 2, maxReplicas: 1000, serviceTime: exponential(10ms)",
      faults: "{ at: 1s, scale: shop, to: 5 }",
      until: "3s",
    });
    original.run(2e6);
    const copy = Cluster.restore(
      original.spec,
      original.kernel.seed,
      original.checkpoint(),
      new Trace("off"),
    );
    for (const { nodes } of [original, copy]) {
      const allocated = nodes.filter(
        ({ spec, usedDisk, stream, timerSlots }) =>
          spec.slot !== undefined && ((usedDisk ?? stream) !== undefined || timerSlots.length > 0),
      );
      expect(allocated.map(({ name }) => name)).toEqual(["shop1", "shop2", "shop3", "shop4", "shop5"]);
    }
  });

  it("are listed as members exactly while they are ready, and fill the zones evenly", () => {
    const cluster = clusterOf({
      shop: "replicas: 7, maxReplicas: 40, zones: [a, b, c], startupTime: 0s..2s, versions: { v2: {} }",
      faults: `{ at: 1s, scale: shop, to: 40 }, { at: 2s, scale: shop, to: 12 }, { at: 2.5s, scale: shop, to: 25 },
        { at: 5s, crash: shop3, for: 1s }, { at: 8s, deploy: shop, version: v2 }, { at: 20s, scale: shop, to: 30 }`,
      until: "25s",
    });
    const ready = () => cluster.nodes.filter(({ phase }) => phase === "ready");
    for (let timeUs = 0; timeUs <= 25e6; timeUs += 100_000) {
      cluster.run(timeUs);
      expect(cluster.members.get("shop")!.nodes).toEqual(ready().map(({ id }) => id));
    }
    const sizes = ["a", "b", "c"].map(
      (zone) => ready().filter(({ spec }) => spec.slot!.zone === zone).length,
    );
    expect(sizes).toEqual([10, 10, 10]);
  });
});
