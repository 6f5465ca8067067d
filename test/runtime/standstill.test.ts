import { expect, it } from "vitest";
import { Cluster, type Program } from "../../src/runtime/index.ts";
import { specOf } from "./chatter.ts";

/** Sets itself a timer of 0, for ever. */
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
  describe: () => ({ rows: [] }),
};

it("a run whose time no longer moves ends with an error that says when", () => {
  const cluster = Cluster.create(specOf(restless, { count: 1 }), "1", "off");
  expect(() => cluster.run(Infinity)).toThrow("virtual time is not advancing: 22");
});
