import type { ClientRequest } from "../cluster/index.ts";

/**
 * A question whether a process runs, which a service answers at once however much it has to do: with the time at which it started, on its
 * own clock, µs. Another time than before means another process.
 */
export const HEARTBEAT: Pick<ClientRequest, "f" | "key" | "value"> = { f: "heartbeat", key: "", value: null };
