import type { Redis, RedisOptions } from "ioredis";
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { tell } from "../print.ts";

/** Between two attempts to reach a Redis that went away, ms. */
const MOST_BETWEEN_ATTEMPTS_MS = 1_000;

/** Wait for Redis to close its side of a connection before the socket is destroyed, ms. An open socket keeps the process alive. */
const DISCONNECT_TIMEOUT_MS = 50;

/** Commands wait while Redis is away, and are sent again when it is back. */
export const patient = {
  maxRetriesPerRequest: null,
  retryStrategy: (attempt: number) => Math.min(100 * attempt, MOST_BETWEEN_ATTEMPTS_MS),
} satisfies RedisOptions;

/** An address as it may be shown: without its password. */
export function placeOf(url: string): string {
  const { protocol, host } = new URL(url);
  return `${protocol}//${host}`;
}

/** Connects to a Redis that has to be there now, and may go away later. `name`: for others who look who is there. */
export async function connect(url: string, name: string): Promise<Result<Redis, InputError>> {
  const { Redis } = await import("ioredis");
  const redis = new Redis(url, {
    ...patient,
    connectionName: name,
    lazyConnect: true,
    disconnectTimeout: DISCONNECT_TIMEOUT_MS,
  });
  let reason = "";
  redis.on("error", (error: NodeJS.ErrnoException) => {
    reason = error.code ?? error.message;
  });
  try {
    await redis.connect();
    await redis.ping();
    return ok(redis);
  } catch (error) {
    redis.disconnect();
    const found = reason === "" ? (error as Error).message : reason;
    const accepted = ["the address of a Redis that runs; `redis-server` starts one"];
    const problem = `no Redis answers at ${placeOf(url)}`;
    return err({ file: "--redis", line: 0, column: 0, problem, found, accepted });
  }
}

/** Says once that Redis has gone away, and once that it is back. */
export function tellLosses(redis: Redis, url: string): void {
  let isAway = false;
  const onChange = (now: boolean): void => {
    if (now !== isAway) tell(`Redis at ${placeOf(url)} is ${now ? "away" : "back"}`, true);
    isAway = now;
  };
  redis.on("close", () => onChange(true));
  redis.on("ready", () => onChange(false));
}
