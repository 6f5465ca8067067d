import { expect, it } from "vitest";
import { Cluster, type Program } from "../../src/runtime/index.ts";
import { specOf } from "./chatter.ts";

/** A program that sets a zero-delay timer forever. */
const restless: Program<null, never> = {
  name: "restless",
  messages: {},
  timers: ["again"],
  init(_options, ctx) {
    ctx.setTimer("again", 0);
    return null;
  },
  onMessage: () => undefined,
  onTimer: (_state, _name, ctx) => ctx.setTimer("again", 0),
  onRestart: () => null,
  display: { describe: () => ({ rows: [] }) },
};

it("throws if virtual time stops advancing", () => {
  const cluster = Cluster.create(specOf(restless, { count: 1 }), "1", "off");
  expect(() => cluster.run(Infinity)).toThrow("virtual time is not advancing: 22");
});
