import { createLogMatching } from "../../replicated-log/log-matching.ts";
import { entryAt, type Entry } from "../../replicated-log/log.ts";
import { isSameRequest } from "../../replicated-log/same-request.ts";
import type { ChainState, ServerState } from "../state.ts";

const NO_LOG = { truncations: 0, truncatedFrom: 0 };

/** Log matching, checked on durable entries only. A head does not forward an entry until it is durable. */
export const logMatching = createLogMatching<ChainState, Entry>(
  {
    name: "log-matching",
    description:
      "If two servers have an update at the same index from the same chain's head, their logs are identical up to that index.",
    source: "van Renesse & Schneider 2004, §3",
  },
  {
    logOf: (state) => (state.kind === "server" ? state.log : NO_LOG),
    lastIndex: (state) => (state.kind === "server" ? state.log.durable : 0),
    entryAt: (state, index) => entryAt((state as ServerState).log, index)!,
    termOf: ({ epoch }) => epoch,
    isSame: (a, b) => a === b || (a.client === b.client && isSameRequest(a.command, b.command)),
  },
);
