import { goTo } from "../../shared/navigation/url.ts";
import { useRouteError } from "../../shared/navigation/route-error-store.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { pause, play, seek, seekEvent } from "../../run/state/player.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { err, ok, type Result } from "../../../base/index.ts";

/** Interval between state messages to the host page during playback. */
const STATE_INTERVAL_MS = 100;

/** Executes commands from the host page and reports state changes to it. Returns a function that disconnects. */
export function connectToHost(): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const onMessage = ({ source, data }: MessageEvent): void => {
    // Other frames and browser extensions also post messages to this window.
    if (source !== parent) return;
    const command = parseHostCommand(data);
    if (command === undefined) return;
    if (command.ok) executeCommand(command.value);
    else report({ type: "error", message: command.error });
  };
  const scheduleStateReport = (): void => {
    timer ??= setTimeout(() => {
      timer = undefined;
      if (runNow().info !== undefined) report(stateMessage());
    }, STATE_INTERVAL_MS);
  };
  addEventListener("message", onMessage);
  const unsubscribers = [
    useRun.subscribe((now, before) => {
      if (now.info !== undefined && before.info !== now.info) {
        const { title, seed, untilUs, engine } = now.info;
        report({ type: "ready", title, seed, untilUs, engine });
      }
      if (now.errors.length > 0 && now.errors !== before.errors)
        report({ type: "error", message: now.errors.map(({ problem }) => problem).join("; ") });
      if (now.bug !== undefined && now.bug !== before.bug)
        report({ type: "error", message: now.bug.message });
      scheduleStateReport();
    }),
    usePlayhead.subscribe(scheduleStateReport),
    useRouteError.subscribe(({ routeError }) => {
      if (routeError !== undefined) report({ type: "error", message: routeError.why });
    }),
  ];
  return () => {
    removeEventListener("message", onMessage);
    clearTimeout(timer);
    for (const stop of unsubscribers) stop();
  };
}

function executeCommand(command: Command): void {
  switch (command.type) {
    case "play":
      return play();
    case "pause":
      return pause();
    case "seek":
      pause();
      return "event" in command ? seekEvent(command.event) : seek(command.timeUs);
    case "open":
      return goTo(command.hash);
  }
}

/** Posts a message to the host page. Any origin is allowed because messages contain no secrets. */
function report(message: Report): void {
  if (parent !== window) parent.postMessage({ lightcone: EMBED_PROTOCOL_VERSION, ...message }, "*");
}

function stateMessage(): Report {
  const { computedUs, done, fingerprint } = runNow();
  const { timeUs, event, isPlaying } = playheadNow();
  return {
    type: "state",
    timeUs: Math.floor(timeUs),
    event,
    isPlaying,
    computedUs,
    isDone: done,
    ...(fingerprint === undefined ? {} : { fingerprint }),
  };
}

/**
 * Version of the protocol between a host page and an embedded Lightcone frame. Every message is an object with
 * `lightcone: 1`. See docs/embedding.md.
 */
const EMBED_PROTOCOL_VERSION = 1;

/** A message from the host page. */
type Command =
  | { readonly type: "play" }
  | { readonly type: "pause" }
  /** Seeks to just after an event, or to a virtual time. */
  | { readonly type: "seek"; readonly event: number }
  | { readonly type: "seek"; readonly timeUs: number }
  /** Opens a Lightcone URL, given its fragment. */
  | { readonly type: "open"; readonly hash: string };

/** A message from the embedded Lightcone frame to the page that hosts it. */
type Report =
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
function parseHostCommand(data: unknown): Result<Command, string> | undefined {
  if (typeof data !== "object" || data === null || !("lightcone" in data)) return undefined;
  const { lightcone, type, event, timeUs, hash } = data as Readonly<Record<string, unknown>>;
  if (lightcone !== EMBED_PROTOCOL_VERSION)
    return err(`this page supports version ${EMBED_PROTOCOL_VERSION} of the protocol`);
  switch (type) {
    case "play":
    case "pause":
      return ok({ type });
    case "seek":
      if (typeof event === "number" && Number.isSafeInteger(event) && event >= -1) return ok({ type, event });
      if (typeof timeUs === "number" && timeUs >= 0 && timeUs < Infinity) return ok({ type, timeUs });
      return err('"seek" requires `event`, an integer ≥ −1, or `timeUs`, a number ≥ 0');
    case "open":
      if (typeof hash === "string" && hash.startsWith("#/")) return ok({ type, hash });
      return err('"open" requires `hash`, a URL fragment that starts with "#/"');
    default:
      return err(`unknown type ${JSON.stringify(type)}; expected: play, pause, seek, open`);
  }
}
