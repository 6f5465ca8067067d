import { goTo } from "../../shared/navigation/address.ts";
import { useRefusal } from "../../shared/navigation/refusal-store.ts";
import { usePlayhead, playheadNow } from "../../run/state/playhead-store.ts";
import { pause, play, seek, seekEvent } from "../../run/state/player.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { PROTOCOL, readCommand, type Command, type Report } from "./protocol.ts";

/** Interval between state messages to the host page during playback. */
const STATE_EVERY_MS = 100;

/** Executes commands from the host page and reports state changes to it. Returns a function that disconnects. */
export function talkToHost(): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const onMessage = ({ source, data }: MessageEvent): void => {
    // Other frames and browser extensions also post messages to this window.
    if (source !== parent) return;
    const command = readCommand(data);
    if (command === undefined) return;
    if (command.ok) obey(command.value);
    else report({ type: "error", message: command.error });
  };
  const tellSoon = (): void => {
    timer ??= setTimeout(() => {
      timer = undefined;
      if (runNow().info !== undefined) report(stateNow());
    }, STATE_EVERY_MS);
  };
  addEventListener("message", onMessage);
  const stops = [
    useRun.subscribe((now, before) => {
      if (now.info !== undefined && before.info !== now.info) report(readyNow());
      if (now.errors.length > 0 && now.errors !== before.errors)
        report({ type: "error", message: now.errors.map(({ problem }) => problem).join("; ") });
      if (now.bug !== undefined && now.bug !== before.bug)
        report({ type: "error", message: now.bug.message });
      tellSoon();
    }),
    usePlayhead.subscribe(tellSoon),
    useRefusal.subscribe(({ refusal }) => {
      if (refusal !== undefined) report({ type: "error", message: refusal.why });
    }),
  ];
  return () => {
    removeEventListener("message", onMessage);
    clearTimeout(timer);
    for (const stop of stops) stop();
  };
}

function obey(command: Command): void {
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
  if (parent !== window) parent.postMessage({ lightcone: PROTOCOL, ...message }, "*");
}

function readyNow(): Report {
  const { title = "", seed = "", untilUs = 0, engine = "" } = runNow().info ?? {};
  return { type: "ready", title, seed, untilUs, engine };
}

function stateNow(): Report {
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
