import { expect, it } from "vitest";
import { Cluster, type Fault, type Program } from "../../src/runtime/index.ts";
import { planned, specOf } from "./chatter.ts";

/**
 * A program that sets four 50 ms timers with the same name and keys 0 to 3, on start and on restart. It annotates each
 * timer that fires.
 */
const alarms: Program<null, never> = {
  name: "alarms",
  messages: {},
  timers: ["alarm"],
  init(_options, ctx) {
    for (let key = 0; key < 4; key++) ctx.setTimer("alarm", 50_000, key);
    return null;
  },
  onMessage: () => undefined,
  onTimer: (_state, _name, ctx, key) => ctx.annotate("alarm", String(key)),
  onRestart(_durable, ctx, options) {
    return alarms.init(options, ctx);
  },
  display: { describe: () => ({ rows: [] }) },
};

function fired(...faults: readonly (readonly [number, Fault])[]): (readonly [number, string])[] {
  const cluster = Cluster.create(specOf(alarms, { count: 1, faults: planned(...faults) }), "1", "off");
  cluster.run(Infinity);
  const notes = cluster.notes.chunks.flat().filter((note) => note.kind === "alarm");
  return notes.map((note) => [note.timeUs, note.text]);
}

const all = (atUs: number): (readonly [number, string])[] => ["0", "1", "2", "3"].map((key) => [atUs, key]);

it("a crash cancels all timers, keyed or not, and they can be set again", () => {
  expect(fired()).toEqual(all(50_000));
  expect(fired([20_000, { do: "crash", nodes: ["n1"] }])).toEqual([]);
  expect(fired([20_000, { do: "crash", nodes: ["n1"], forUs: 10_000 }])).toEqual(all(80_000));
});

it("a crash of a paused node also cancels timers that became due during the pause", () => {
  const pause: Fault = { do: "pause", nodes: ["n1"] };
  const crash: Fault = { do: "crash", nodes: ["n1"], forUs: 10_000 };
  expect(fired([20_000, pause], [60_000, crash])).toEqual(all(120_000));
});
