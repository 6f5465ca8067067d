import type { Frame } from "../../../session/index.ts";
import { runNow } from "../state/run-store.ts";
import { queryEngine } from "./connection.ts";

/** Fetches the exact state of the displayed branch just after any event, independently of the playhead. */
export function frameAt(event: number): Promise<Frame | undefined> {
  const branch = runNow().info?.branch;
  return queryEngine((api) => api.frame({ event, ...(branch === undefined ? {} : { branch }) }));
}
