import { expect, it } from "vitest";
import { simulate } from "./scenario.ts";

const SHOP = "replicas: 2, maxReplicas: 10, startupTime: 60s, replacementDelay: 10s, versions: { v2: {} }";
const scale = (at: number, to: number): string => `{ at: ${at}s, scale: shop, to: ${to} }`;
const FIXED = "maxPreparedCapacity: 0, minSize: 2";

it.each([
  ["covers every scale-up by default", "", [scale(10, 4), scale(20, 6)], [15, 15, 25, 25]],
  ["leaves additional replicas to start cold once it is empty", FIXED, [scale(10, 5)], [15, 15, 70]],
  [
    "does not supply a replica that is still initializing",
    FIXED,
    [scale(10, 4), scale(69, 5)],
    [15, 15, 129],
  ],
  ["is refilled after a startup time", FIXED, [scale(10, 4), scale(70, 7)], [15, 15, 75, 75, 130]],
  ["prepares up to `maxPreparedCapacity`", "maxPreparedCapacity: 3", [scale(10, 3), scale(80, 4)], [15, 140]],
  ["grows after a scale-down", "maxPreparedCapacity: 2", [scale(10, 1), scale(70, 2)], [75]],
  ["replaces a failed replica", FIXED, ["{ at: 10s, crash: shop1 }"], [25]],
  ["does not speed up a restart", FIXED, ["{ at: 10s, crash: shop1, for: 1s }"], [71]],
  [
    "is filled with the new version during a rollout",
    FIXED,
    ["{ at: 10s, deploy: shop, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }"],
    [70, 75],
  ],
  [
    "discards its replicas of the old version at a deployment",
    FIXED,
    ["{ at: 10s, deploy: shop, version: v2, recreate: {} }", scale(20, 3)],
    [71, 71, 80],
  ],
  [
    "survives a crash of the controller",
    FIXED,
    [scale(10, 4), "{ at: 20s, crash: shop-controller, for: 5s }", scale(30, 5), scale(70, 6)],
    [15, 15, 75, 90],
  ],
])("a warm pool %s", (_, pool, faults, expected) => {
  const { notes } = simulate({
    shop: `${SHOP}, warmPool: { resumeTime: 5s, ${pool} }`,
    faults: faults.join(", "),
    until: "200s",
  });
  expect(notes("replica").flatMap(({ at, text }) => (text === "ready" ? at : []))).toEqual(expected);
});

it("explains how many replicas came from the pool", () => {
  const { notes } = simulate({ shop: `${SHOP}, warmPool: { ${FIXED} }`, faults: scale(1, 5), until: "2s" });
  expect(notes("decision")).toMatchObject([{ text: "starts 3 replicas: 2 from the warm pool and 1 cold" }]);
});
