import type { Redis, RedisOptions } from "ioredis";
import manifest from "../../../package.json" with { type: "json" };
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { STOP_REASON_TEXT, StoppedAtStartup, type Cancellation, type StopReason } from "../cancellation.ts";
import { printLine } from "../output/print.ts";
import { REDIS_TIMEOUT_MS, REDIS_WARNING_DELAY_MS } from "./watchdog.ts";

/** Maximum delay between reconnection attempts, in milliseconds. */
const MAX_RECONNECT_DELAY_MS = 1_000;

/**
 * Time to wait for Redis to close its side of a connection before destroying the socket, in milliseconds. An open
 * socket keeps the process alive.
 */
const DISCONNECT_TIMEOUT_MS = 50;

/** Connection options that queue commands while Redis is unreachable and resend them after reconnecting. */
export const RECONNECT_OPTIONS = {
  maxRetriesPerRequest: null,
  retryStrategy: (attempt: number) => Math.min(100 * attempt, MAX_RECONNECT_DELAY_MS),
} satisfies RedisOptions;

/** Returns the scheme and host of a URL, so that it can be displayed without its password. */
export function redactUrl(url: string): string {
  const { protocol, host } = new URL(url);
  return `${protocol}//${host}`;
}

/**
 * Connects to Redis. The server must be reachable now, but later outages are tolerated. `name` identifies the
 * connection to other clients.
 *
 * @throws StoppedAtStartup as `awaitStartup` does.
 */
export async function connect(
  url: string,
  name: string,
  cancellation: Cancellation<StopReason>,
): Promise<Result<Redis, InputError>> {
  const missing = await checkPeerDependencies();
  if (missing !== undefined) return err(missing);
  const { Redis } = await import("ioredis");
  const redis = new Redis(url, {
    ...RECONNECT_OPTIONS,
    connectionName: name,
    lazyConnect: true,
    disconnectTimeout: DISCONNECT_TIMEOUT_MS,
  });
  let reason = "";
  redis.on("error", (error: NodeJS.ErrnoException) => {
    reason = error.code ?? error.message;
  });
  try {
    await awaitStartup(
      redis.connect().then(() => redis.ping()),
      redis,
      url,
      cancellation,
    );
    return ok(redis);
  } catch (error) {
    if (error instanceof StoppedAtStartup) throw error;
    redis.disconnect();
    const found = reason === "" ? (error as Error).message : reason;
    const accepted = ["the URL of a running Redis server; `redis-server` starts one"];
    const problem = `cannot connect to Redis at ${redactUrl(url)}`;
    return err({ file: "--redis", line: 0, column: 0, problem, found, accepted });
  }
}

/** Returns an error if an optional peer dependency is not installed. */
async function checkPeerDependencies(): Promise<InputError | undefined> {
  try {
    await import("ioredis");
    await import("bullmq");
    return undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") throw error;
    const packages = Object.entries(manifest.peerDependencies).map(([name, range]) => `"${name}@${range}"`);
    const problem = `distributed experiments require BullMQ and ioredis. Install them alongside lightcone: npm install ${packages.join(" ")}`;
    return { file: "--redis", line: 0, column: 0, problem };
  }
}

/**
 * Waits for a request that a command needs before it can start. A timeout is needed because a frozen Redis accepts
 * connections but never responds.
 *
 * @throws StoppedAtStartup, after disconnecting, if the command is canceled or Redis does not respond within a minute.
 */
export async function awaitStartup(
  request: Promise<unknown>,
  redis: Redis,
  url: string,
  cancellation: Cancellation<StopReason>,
): Promise<void> {
  const problem = `Redis at ${redactUrl(url)} has not responded`;
  const limit = `${REDIS_TIMEOUT_MS / 1_000} s`;
  const warning = setTimeout(
    () => printLine(`${problem}; waiting up to ${limit}.`, true),
    REDIS_WARNING_DELAY_MS,
  );
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<false>((resolve) => {
    timer = setTimeout(() => resolve(false), REDIS_TIMEOUT_MS);
  });
  try {
    if ((await cancellation.race(Promise.race([request.then(() => true), timeout]))) === true) return;
  } finally {
    clearTimeout(warning);
    clearTimeout(timer);
  }
  redis.disconnect();
  if (cancellation.why === undefined) throw new StoppedAtStartup("disconnected", `${problem} for ${limit}`);
  throw new StoppedAtStartup(cancellation.why, `${STOP_REASON_TEXT[cancellation.why]}; ${problem}`);
}

/** Prints a message each time Redis becomes unreachable or reachable again. */
export function logConnectionChanges(redis: Redis, url: string): void {
  let isUnreachable = false;
  const onChange = (isDown: boolean): void => {
    if (isDown !== isUnreachable)
      printLine(`Redis at ${redactUrl(url)} is ${isDown ? "unreachable" : "reachable again"}`, true);
    isUnreachable = isDown;
  };
  redis.on("close", () => onChange(true));
  redis.on("ready", () => onChange(false));
}
