/** The properties of an error that can end a call. The notion of a definite error comes from Maelstrom. */

export interface ErrorInfo {
  /**
   * Whether the error proves that the attempt had no effect. It says nothing about other attempts of the same call, or
   * about the steps that a server completed before the error.
   */
  readonly definite: boolean;
  /** Whether another attempt can succeed. No policy retries an error that is not retryable. */
  readonly retryable: boolean;
  /**
   * Where the error arises. If an intermediary relays a client-side error from a downstream call, the upstream caller
   * sees a server error, as with HTTP 502 and 504.
   */
  readonly source: "server" | "client";
}

const transient: ErrorInfo = { source: "server", definite: true, retryable: true };
const indeterminate: ErrorInfo = { source: "server", definite: false, retryable: true };
const permanent: ErrorInfo = { source: "server", definite: true, retryable: false };
const notSent: ErrorInfo = { source: "client", definite: true, retryable: true };
const noResponse: ErrorInfo = { source: "client", definite: false, retryable: true };

/** The errors that can end a call. The "Errors" section of docs/scenario-format.md explains each one. */
export const ERRORS = {
  rejected: transient,
  throttled: transient,
  "deadline-exceeded": transient,
  internal: transient,
  "decode-error": transient,
  "pool-timeout": transient,
  "lock-timeout": transient,
  conflict: transient,
  aborted: transient,
  unavailable: transient,
  "too-few-replicas": transient,
  "no-leader": indeterminate,
  partial: indeterminate,
  unknown: indeterminate,
  unsupported: permanent,
  "unknown-operation": permanent,
  "cas-takes-a-pair": permanent,
  fenced: permanent,
  "stale-epoch": permanent,
  compensated: permanent,
  timeout: noResponse,
  disconnected: noResponse,
  canceled: noResponse,
  unreachable: notSent,
  "circuit-open": notSent,
  "client-rate-limited": notSent,
  "bulkhead-full": notSent,
  "client-throttled": notSent,
} as const satisfies Readonly<Record<string, ErrorInfo>>;

export type ErrorCode = keyof typeof ERRORS;

/**
 * Looks up an error code. A custom program's own codes are retryable. For those codes, the response's `outcome`
 * determines whether the failure is definite.
 */
export function errorInfo(code: string): ErrorInfo {
  return Object.hasOwn(ERRORS, code) ? ERRORS[code as ErrorCode] : ERRORS.internal;
}
