import { goTo } from "../../shared/navigation/url.ts";
import { useRouteError } from "../../shared/navigation/route-error-store.ts";
import { usePlayhead, playheadNow } from "../../run/state/playhead-store.ts";
import { pause, play, seek, seekEvent } from "../../run/state/player.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { EMBED_PROTOCOL_VERSION, parseHostCommand, type Command, type Report } from "./protocol.ts";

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
      if (now.info !== undefined && before.info !== now.info) report(readyMessage());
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

function readyMessage(): Report {
  const { title = "", seed = "", untilUs = 0, engine = "" } = runNow().info ?? {};
  return { type: "ready", title, seed, untilUs, engine };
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
