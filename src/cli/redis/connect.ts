import type { Redis, RedisOptions } from "ioredis";
import manifest from "../../../package.json" with { type: "json" };
import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { STOP_REASON_TEXT, StoppedAtStartup, type Cancellation, type StopReason } from "../cancellation.ts";
import { printLine } from "../output/print.ts";
import { ENGINE } from "../../scenario/index.ts";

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

/**
 * Time without a response from Redis before a warning is printed, in milliseconds. After `REDIS_TIMEOUT_MS`, the experiment
 * stops.
 */
const REDIS_WARNING_DELAY_MS = 3_000;
const REDIS_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 500;

/** Detects when Redis stops responding, whether its connection is closed or still open. */
export class RedisWatchdog {
  /** Resolves when Redis has not recovered within the timeout. */
  readonly disconnected: Promise<undefined>;
  readonly #displayUrl: string;
  readonly #timer: NodeJS.Timeout;
  #lastResponseMs = performance.now();
  #hasWarned = false;

  constructor(displayUrl: string) {
    this.#displayUrl = displayUrl;
    let onTimeout: () => void = () => undefined;
    this.disconnected = new Promise((resolve) => {
      onTimeout = () => resolve(undefined);
    });
    this.#timer = setInterval(() => this.#poll(onTimeout), POLL_INTERVAL_MS);
  }

  get hasWarned(): boolean {
    return this.#hasWarned;
  }

  /** Records a response from Redis. */
  recordResponse(): void {
    this.#lastResponseMs = performance.now();
    if (this.#hasWarned)
      printLine(`Redis at ${this.#displayUrl} is responding again; resuming the experiment`, true);
    this.#hasWarned = false;
  }

  dispose(): void {
    clearInterval(this.#timer);
  }

  #poll(onTimeout: () => void): void {
    const silentMs = performance.now() - this.#lastResponseMs;
    if (silentMs > REDIS_TIMEOUT_MS) onTimeout();
    if (silentMs <= REDIS_WARNING_DELAY_MS || this.#hasWarned) return;
    this.#hasWarned = true;
    const timeout = `${REDIS_TIMEOUT_MS / 1_000} s`;
    printLine(
      `Redis at ${this.#displayUrl} is not responding. Completed runs are preserved. The experiment resumes when Redis recovers, or stops after ${timeout}.`,
      true,
    );
  }
}

/**
 * The kind of process that owns a Redis connection: "worker" runs tasks, and "sweep" submits them. Despite its name,
 * "sweep" covers every kind of experiment.
 *
 * The role and the engine version are part of the connection's name. Other engine versions look for these exact role
 * names in the Redis client list to report version mismatches, so renaming a role would break those reports.
 */
type Role = "sweep" | "worker";

/**
 * Returns the Redis connection name by which an experiment or a worker announces itself. Unlike a key stored in Redis, the name
 * disappears when the client disconnects. `count` is the number of worker threads.
 */
export function presenceName(role: Role, count = 1): string {
  return `${ENGINE}:${role}:${count}`;
}

/** Counts the connected experiments or worker threads, by engine version. */
export async function countPresent(redis: Redis, role: Role): Promise<ReadonlyMap<string, number>> {
  const clients = (await redis.client("LIST")) as string;
  const counts = new Map<string, number>();
  for (const [, engine, found, count] of clients.matchAll(/ name=(lightcone\/[^ :]+):(\w+):(\d+) /g))
    if (found === role) counts.set(engine!, (counts.get(engine!) ?? 0) + Number(count));
  return counts;
}

/** Detects experiments from other engine versions. A worker does not serve them, because its results could differ. */
export class VersionMismatchMonitor {
  readonly #redis: Redis;
  readonly #reported = new Set([ENGINE]);

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /**
   * Looks for experiments that are connected to Redis with a different engine version than this worker's. Prints a
   * message the first time that it finds each such version.
   */
  async poll(): Promise<void> {
    const experiments = await countPresent(this.#redis, "sweep");
    for (const engine of experiments.keys()) {
      if (!this.#reported.has(engine))
        printLine(`rejected an experiment from ${engine}; this worker runs ${ENGINE}`, true);
      this.#reported.add(engine);
    }
  }
}
