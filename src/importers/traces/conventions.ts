/**
 * Interprets a span by OpenTelemetry's semantic conventions, and by the older names of OpenTracing and Zipkin. Only the
 * attributes that are named here are read. None of them holds a URL's path, a query or a payload.
 */
import { pow } from "../../base/index.ts";
import type { Attributes, RawSpan } from "./span-formats.ts";

/** `unanswered` is an HTTP call with neither a status code nor an error, such as a `fetch` that was aborted. */
export const OUTCOMES = ["ok", "error", "timeout", "unanswered"] as const;
export type Outcome = (typeof OUTCOMES)[number];

/** Stands for a part of a name that identifies a record or a user. */
export const ID_PLACEHOLDER = "id";

function firstOf(attributes: Attributes, ...keys: readonly string[]): string | undefined {
  for (const key of keys) {
    const value = attributes.get(key);
    if (value !== undefined && value !== "") return value;
  }
  return undefined;
}

const methodOf = (attributes: Attributes): string | undefined =>
  firstOf(attributes, "http.request.method", "http.method");

const TIMEOUT = /time.?out|timed.?out|deadline/i;
/** The `code` of the DOMException that `AbortSignal.timeout` throws. */
const DOM_TIMEOUT_CODE = "23";
const GRPC_DEADLINE_EXCEEDED = /^(?:4|DEADLINE_EXCEEDED)$/;
/** The gRPC status codes that correspond to HTTP's 4xx responses, by number and by name. */
const GRPC_REQUEST_ERROR =
  /^(?:[35679]|11|16|INVALID_ARGUMENT|NOT_FOUND|ALREADY_EXISTS|PERMISSION_DENIED|FAILED_PRECONDITION|OUT_OF_RANGE|UNAUTHENTICATED)$/;

export function outcomeOf({ attributes, error, kind }: RawSpan): Outcome {
  const status = Number(firstOf(attributes, "http.response.status_code", "http.status_code") ?? 0);
  const type = attributes.get("error.type");
  const isCaller = kind === "client" || kind === "producer";
  // Envoy responds with 504 if its own timeout fires, and sets this flag.
  if (isCaller && /\bUT\b/.test(attributes.get("response_flags") ?? "")) return "timeout";
  const rpcStatus = firstOf(attributes, "rpc.response.status_code", "rpc.grpc.status_code") ?? "";
  // Other 4xx responses are answers about the request, and not failures of the service. A failed gRPC call has status 200.
  if (status > 0 && (status !== 200 || rpcStatus === ""))
    return status >= 500 || status === 408 || status === 429 || (status < 400 && error !== undefined)
      ? "error"
      : "ok";
  if (GRPC_REQUEST_ERROR.test(rpcStatus)) return "ok";
  if (error === undefined && type === undefined)
    return isCaller && status === 0 && methodOf(attributes) !== undefined ? "unanswered" : "ok";
  const isTimeout =
    type === DOM_TIMEOUT_CODE || GRPC_DEADLINE_EXCEEDED.test(rpcStatus) || TIMEOUT.test(`${type} ${error}`);
  return isCaller && isTimeout ? "timeout" : "error";
}

/** Matches a statement, but not `DELETE /cart` or `Update cart`. */
const SQL = /^(?:select\s|(?:insert|update|delete|with|merge)\s(?!\/).*\b(?:from|into|set)\s|call\s.*\()/is;

/** Returns the name of a span's operation, which may still contain IDs. */
export function operationOf({ name, attributes }: RawSpan): string {
  const route = attributes.get("http.route");
  if (route !== undefined && route !== "") return `${methodOf(attributes) ?? ""} ${route}`;
  const rpcMethod = attributes.get("rpc.method") ?? /^\/?\w+(?:\.\w+)+\/(\w+)$/.exec(name)?.[1];
  if (rpcMethod !== undefined) return rpcMethod.slice(rpcMethod.lastIndexOf("/") + 1);
  // The name of a database span can be the whole statement.
  if (
    SQL.test(name.slice(0, MAX_NAME_LENGTH)) ||
    firstOf(attributes, "db.system.name", "db.system") !== undefined
  )
    return firstOf(attributes, "db.operation.name", "db.operation") ?? name.split(/\s/, 1)[0]!;
  return name;
}

/** Returns whether an operation only reads, if it starts with an HTTP method or a database command that tells. */
export function isRead(words: readonly string[]): boolean | undefined {
  const first = words.find((word) => word !== "SQL") ?? "";
  if (/^(?:GET|HEAD|SELECT|MGET)$/i.test(first)) return true;
  return /^(?:POST|PUT|PATCH|DELETE)$/i.test(first) ? false : undefined;
}

/** Returns whether the name of a span's operation is a URL's path, in which any segment can be an ID. */
export const isPath = ({ attributes }: RawSpan, operation: string): boolean =>
  operation.includes("/") && !attributes.get("http.route");

const MAX_NAME_LENGTH = 200;
/** The words that are kept of a name, and of a route or a path. */
const [MAX_WORDS, MAX_SEGMENTS] = [6, 16];
/** A number, a word with several digits or a long one with any, an e-mail address, or escaped or quoted text. */
const ID = /^\d+$|\d.*\d.*\d|^(?=.{12})(?=.*\d\D+\d)|^[\da-f]{12,}$|[@%='"]/i;
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** A segment of a path that is long and has both cases, as a key or a token does. */
const TOKEN = /^(?=.*[a-z])(?=.*[A-Z]{3}|.*_.*[A-Z]|.*[A-Z].*\d).{16}/;

/** Splits the name of an operation into words, without a host, a query string or IDs. */
export function wordsOf(operation: string, hasPath: boolean): string[] {
  const words = operation
    .slice(0, MAX_NAME_LENGTH)
    .replace(/^HTTP (?=[A-Z])|[?#].*|(?:\w+:\/\/[^/]*|[\w.-]+:\d+(?=\/))/gs, "")
    .split(/[\s/:]+/)
    .filter((word) => /[\p{L}\d]/u.test(word));
  return words
    .slice(0, operation.includes("/") ? MAX_SEGMENTS : MAX_WORDS)
    .map((word) => (ID.test(word) || (hasPath && TOKEN.test(word)) ? ID_PLACEHOLDER : word));
}

/** Returns the host and port that a client span calls, or "" if it does not say. */
export function addressOf({ attributes, kind }: RawSpan): string {
  if (kind !== "client") return "";
  const host = firstOf(attributes, "server.address", "net.peer.name", "peer.hostname");
  if (host !== undefined) return `${host}:${firstOf(attributes, "server.port", "net.peer.port") ?? ""}`;
  return (
    /^(?:\w+:\/\/)?(?:[^/]*@)?([^/?#]+)/.exec(firstOf(attributes, "url.full", "http.url") ?? "")?.[1] ?? ""
  );
}

/** Returns whether a span fetches or acknowledges messages, instead of processing them. */
export const isPoll = ({ attributes }: RawSpan): boolean =>
  /^(?:receive|settle)$/.test(firstOf(attributes, "messaging.operation.type", "messaging.operation") ?? "");

/** Returns whether a database span only waits for a connection, as `pg-pool.connect` does, instead of making a call. */
export const isConnect = ({ name, attributes }: RawSpan): boolean =>
  productOf(attributes) !== undefined &&
  /^(?:\S*[.:_-])?(?:connect|acquire|dial|getConnection)$/i.test(name.slice(0, MAX_NAME_LENGTH));

/** Returns the kind of database that a span calls, such as `postgresql`. */
export const productOf = (attributes: Attributes): string | undefined =>
  firstOf(attributes, "db.system.name", "db.system", "db.type");

/** Returns the name of the system that a span calls, or of its topic or queue. It is empty if the span has none. */
export function peerOf({ attributes, kind }: RawSpan): string {
  if (kind === "client")
    return firstOf(attributes, "peer.service", "service.peer.name") ?? productOf(attributes) ?? "";
  if (kind !== "producer" && kind !== "consumer") return "";
  const topic = firstOf(
    attributes,
    "messaging.destination.name",
    "messaging.destination",
    "message_bus.destination",
    "kafka.topic",
  );
  // A reply queue can be named after a user or a session.
  return (topic ?? "")
    .slice(0, MAX_NAME_LENGTH)
    .replace(/^([^.:/@]*[.:/])?.*@.*/s, `$1${ID_PLACEHOLDER}`)
    .replaceAll(UUID, ID_PLACEHOLDER)
    .replaceAll(/[^.:/_-]+/g, (word) => (ID.test(word) || TOKEN.test(word) ? ID_PLACEHOLDER : word));
}

/**
 * Returns the fraction of traces that were recorded, if a span states it: in the tags of Jaeger's clients, or as the
 * rejection threshold in OpenTelemetry's trace state, which is a hexadecimal fraction.
 */
export function samplingRateOf({ attributes }: RawSpan): number | undefined {
  const threshold = /(?:^|,)\s*ot=(?:[^,]*;)?th:([\da-f]{1,14})\b/.exec(
    attributes.get("w3c.tracestate") ?? "",
  )?.[1];
  if (threshold !== undefined) return 1 - Number.parseInt(threshold, 16) / pow(16, threshold.length);
  const rate =
    attributes.get("sampler.type") === "probabilistic" ? Number(attributes.get("sampler.param")) : NaN;
  return rate > 0 && rate <= 1 ? rate : undefined;
}
