import * as z from "zod";
import { createProgramEntry, duration, type Message, type Program } from "../../runtime/index.ts";

interface PingState {
  readonly intervalUs: number;
  received: number;
}

interface Ping extends Message {
  readonly kind: "Ping";
}

/** Schema of the `ping` options in a scenario. */
export const pingOptions = z.strictObject({
  interval: duration.prefault("10ms").describe("Time that a node holds the token before passing it on."),
});

/**
 * A minimal program in which nodes pass a token around a ring. It has one message, one timer and no durable state. Use
 * it as a template.
 */
export const ping: Program<PingState, Ping, z.output<typeof pingOptions>> = {
  name: "ping",
  messages: { Ping: { family: "other" } },
  timers: ["pass-on"],
  init({ interval }, ctx) {
    if (ctx.index === 0) ctx.setTimer("pass-on", interval);
    return { intervalUs: interval, received: 0 };
  },
  onMessage(state, _from, _message, ctx) {
    state.received++;
    ctx.setTimer("pass-on", state.intervalUs);
  },
  onTimer(_state, _name, ctx) {
    ctx.send(ctx.replicas[(ctx.index + 1) % ctx.replicas.length]!, { kind: "Ping" });
  },
  onRestart: (_durable, _ctx, { interval }) => ({ intervalUs: interval, received: 0 }),
  timing: { readsWallClock: () => false },
  display: { notes: [], describe: ({ received }) => ({ rows: [["received", String(received)]] }) },
};

export const entry = createProgramEntry({ program: ping, options: pingOptions });
