import { useMemo, useRef, useState, type ReactNode } from "react";
import type { FaultInfo } from "../../../session/index.ts";
import { edit } from "../../run/engine/run-controller.ts";
import { countText, formatMean, secondsText } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { BreakingPointButton } from "./breaking-point-button.tsx";
import type { CallGroup } from "./data/call-graph.ts";
import { limitApplies, limitOf, type Limit } from "./data/bottleneck.ts";
import { scaleTop } from "./charts/scale-top.ts";
import type { RunLoad } from "./data/run-load.ts";

interface Props {
  readonly load: RunLoad;
  readonly clients: CallGroup;
  readonly row: number;
}

const STEPS = 75;
/**
 * A limit more than this many times the load is left off the scale, because the load would be squeezed against zero.
 */
const FAR = 10;
/** Factor by which the scale extends beyond the limit. */
const BEYOND = 1.25;
/** Debounce delay for keyboard changes to the slider. */
const QUIET_MS = 600;

/**
 * Slider for a client group's load, adjustable during playback. Each change injects a `load` fault at the playhead and
 * creates a branch.
 */
export function LoadDial({ load, clients, row }: Props): ReactNode {
  const { isPage } = useSide();
  const isReadOnly = useIsHidden("changes");
  const now = justTurned(clients.name, load.timeAt(row)) ?? load.clients(clients.name, row).load;
  const [turned, setTurned] = useState<number>();
  const quiet = useRef(0);
  const { sampledUs } = load;
  const limits = useMemo(
    () => ({ of: [load, clients, sampledUs], known: new Map<string, Limit | undefined>() }),
    [load, clients, sampledUs],
  ).known;
  const limitAt = (at: number): Limit | undefined => {
    const key = `${load.periodAt(load.timeAt(at))[0]} ${load.configurationAt(at)}`;
    if (!limits.has(key) && clients.calls[0] !== undefined)
      limits.set(key, limitOf(load, clients.calls[0], at));
    return limits.get(key);
  };
  const hasRate = runNow().info?.nodes[clients.nodes[0]!]?.hasRate === true;
  if (!hasRate || !isPage) return null;
  const most = load.mostLoad(clients.name);
  // Base the scale on the initial limit so that it does not change during a drag.
  const initial = limitAt(-1)?.perSecond ?? 0;
  const top = scaleTop(Math.max(2 * most, initial <= FAR * most ? BEYOND * initial : 0));
  const limit = limitAt(row);
  const mark = limit !== undefined && limit.perSecond <= top ? limit : undefined;
  const markAt = `${((mark?.perSecond ?? 0) / top) * 100}%`;
  const shown = turned ?? now;
  const letGo = (): void => {
    clearTimeout(quiet.current);
    if (turned === undefined) return;
    void turn(clients.name, turned).then(() => setTurned((value) => (value === turned ? undefined : value)));
  };
  return (
    <div className="load-dial">
      <h3>
        <span>Load of {clients.name}</span>
        <span>{isReadOnly ? "read-only in this class link" : "a change makes a branch"}</span>
      </h3>
      <b>{formatMean(shown)} requests a second</b>
      <input
        type="range"
        disabled={isReadOnly}
        aria-label={`Load of ${clients.name}`}
        aria-valuetext={`${formatMean(shown)} requests a second`}
        min={0}
        max={top}
        step={stepOf(top)}
        value={shown}
        onChange={(event) => setTurned(event.currentTarget.valueAsNumber)}
        onPointerUp={letGo}
        onKeyUp={() => {
          clearTimeout(quiet.current);
          quiet.current = window.setTimeout(letGo, QUIET_MS);
        }}
        onBlur={letGo}
      />
      <p className="load-scale" aria-hidden="true">
        <span>0</span>
        {mark !== undefined && limitApplies(load, clients.calls[0]!, row) && (
          <>
            <i style={{ left: markAt }} />
            <span className="load-mark" style={{ left: `clamp(60px, ${markAt}, 100% - 60px)` }}>
              {mark.service} full at ≈ {formatMean(mark.perSecond)}
            </span>
          </>
        )}
        <span>{countText(top)}</span>
      </p>
      <BreakingPointButton />
    </div>
  );
}

/** Returns a slider step of 1, 2, or 5 times a power of ten. */
function stepOf(top: number): number {
  const least = top / STEPS;
  const decade = 10 ** Math.floor(Math.log10(least));
  return decade * [1, 2, 5, 10].find((step) => step * decade >= least)!;
}

/** Formats the fault entry that sets a client group's load. */
const entryOf = (name: string, rate: string): string => `{ load: ${name}, to: ${rate} }`;
const RATE = /to: ([\d.]+)\/s/;

const isTurnOf = (name: string, { yaml = "" }: FaultInfo): boolean =>
  yaml.includes(`load: ${name},`) && RATE.test(yaml);

/** Returns the load set since the last sample, if any. Samples do not reflect it yet. */
function justTurned(name: string, sampledUs: number): number | undefined {
  const { timeUs } = playheadNow();
  const last = runNow().info?.faults.findLast(
    (fault) => fault.atUs >= sampledUs && fault.atUs <= timeUs && !fault.disabled && isTurnOf(name, fault),
  );
  return last && Number(RATE.exec(last.yaml!)![1]);
}

/** Sets a client group's load at the playhead. A second change at the same time replaces the first. */
async function turn(name: string, perSecond: number): Promise<void> {
  const atUs = Math.ceil(playheadNow().timeUs);
  const yaml = entryOf(name, `${Number(perSecond.toPrecision(6))}/s`);
  const same = runNow().info?.faults.find(
    (fault) => fault.byHand && fault.atUs === atUs && isTurnOf(name, fault),
  );
  const errors = await edit(
    same?.entry === undefined ? { do: "inject", atUs, yaml } : { do: "fault-text", fault: same.entry, yaml },
  );
  if (errors.length === 0)
    announce(`From ${secondsText(atUs)} seconds on ${name} ask ${formatMean(perSecond)} times a second`);
}
