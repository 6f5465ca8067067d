import { err, ok, type Result } from "../../../base/index.ts";

/**
 * Version of the protocol between a host page and an embedded Lightcone frame. Every message is an object with
 * `lightcone: 1`. See docs/embedding.md.
 */
export const EMBED_PROTOCOL_VERSION = 1;

/** A message from the host page. */
export type Command =
  | { readonly type: "play" }
  | { readonly type: "pause" }
  /** Seeks to just after an event, or to a virtual time. */
  | { readonly type: "seek"; readonly event: number }
  | { readonly type: "seek"; readonly timeUs: number }
  /** Opens a Lightcone URL, given its fragment. */
  | { readonly type: "open"; readonly hash: string };

/** A message to the host page. */
export type Report =
  /** A run is open and accepts commands. */
  | {
      readonly type: "ready";
      readonly title: string;
      readonly seed: string;
      readonly untilUs: number;
      readonly engine: string;
    }
  | {
      readonly type: "state";
      readonly timeUs: number;
      readonly event: number;
      readonly isPlaying: boolean;
      readonly computedUs: number;
      readonly isDone: boolean;
      readonly fingerprint?: string;
    }
  /** A command was invalid, or a URL could not be opened. */
  | { readonly type: "error"; readonly message: string };

/**
 * Parses a command. Returns undefined if the message is not addressed to Lightcone, since frames also receive unrelated
 * messages.
 */
export function parseHostCommand(data: unknown): Result<Command, string> | undefined {
  if (typeof data !== "object" || data === null || !("lightcone" in data)) return undefined;
  const { lightcone, type, event, timeUs, hash } = data as Readonly<Record<string, unknown>>;
  if (lightcone !== EMBED_PROTOCOL_VERSION)
    return err(`this page supports version ${EMBED_PROTOCOL_VERSION} of the protocol`);
  switch (type) {
    case "play":
    case "pause":
      return ok({ type });
    case "seek":
      if (isEvent(event)) return ok({ type, event });
      if (isTime(timeUs)) return ok({ type, timeUs });
      return err('"seek" requires `event`, an integer ≥ −1, or `timeUs`, a number ≥ 0');
    case "open":
      if (typeof hash === "string" && hash.startsWith("#/")) return ok({ type, hash });
      return err('"open" requires `hash`, a URL fragment that starts with "#/"');
    default:
      return err(`unknown type ${JSON.stringify(type)}; expected: play, pause, seek, open`);
  }
}

function isEvent(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= -1;
}

function isTime(value: unknown): value is number {
  return typeof value === "number" && value >= 0 && value < Infinity;
}
