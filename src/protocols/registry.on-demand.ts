import { createProgramEntry } from "../runtime/index.ts";
import { ping, pingOptions } from "./ping/ping.ts";
import { raft, raftOptions, raftProblems } from "./raft/index.ts";
import type * as whole from "./registry.ts";

/**
 * A minimal version of `protocols` from `registry.ts`. The web app's engine loads the full registry when a scenario
 * needs another program.
 */
export let protocols: typeof whole.protocols = {
  ping: createProgramEntry(ping, pingOptions),
  raft: createProgramEntry(raft, raftOptions, raftProblems),
};

let isFullyLoaded = false;

export const loadProtocols: typeof whole.loadProtocols = async () => {
  if (isFullyLoaded) return false;
  ({ protocols } = await import("./registry.ts"));
  isFullyLoaded = true;
  return true;
};
