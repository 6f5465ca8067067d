import type { ClientReply, ClientRequest, Distribution, Program } from "../../src/runtime/index.ts";

interface Arrivals {
  readonly gap: Distribution;
  sent: number;
}

/**
 * An open-loop client that calls the first replica and records no history, so memory use does not grow with run length.
 */
export const arrivals: Program<Arrivals, ClientRequest | ClientReply, Pick<Arrivals, "gap">> = {
  name: "arrivals",
  messages: { Request: { family: "client" } },
  timers: ["next"],
  init({ gap }, ctx) {
    ctx.setTimer("next", ctx.sampleUs(gap));
    return { gap, sent: 0 };
  },
  onMessage: () => undefined,
  onTimer(state, _name, ctx) {
    const id = ++state.sent;
    ctx.send(ctx.replicas[0]!, { kind: "Request", session: 0, id, f: "read", key: "", value: null });
    ctx.setTimer("next", ctx.sampleUs(state.gap));
  },
  onRestart: (_durable, ctx, options) => arrivals.init(options, ctx),
  timing: { stream: "client" },
  display: { describe: ({ sent }) => ({ rows: [["sent", String(sent)]] }) },
};
