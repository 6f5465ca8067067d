import { useMemo, useRef, useState, type CSSProperties, type ReactNode } from "react";
import {
  explainMissingLimit,
  limitApplies,
  estimateThroughputLimit,
  type FaultInfo,
  type CallGroup,
  type ThroughputLimit,
  type RunLoad,
} from "../../../session/index.ts";
import { edit } from "../../run/engine/run-edits.ts";
import { formatInteger, formatMean, formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { TextButton } from "../../shared/components/controls.tsx";
import { openExperiment, useOffersSearch } from "../experiments/open-experiment.ts";
import { hasAssumedLimit } from "./data/load-labels.ts";
import "./group-panel.css";

interface Props {
  readonly load: RunLoad;
  readonly clients: CallGroup;
  readonly row: number;
}

const STEPS = 75;
/**
 * The slider's scale extends to the estimated throughput limit only if that limit is at most this many times the peak
 * load. A longer scale would leave the actual load indistinguishable from zero.
 */
const MAX_LIMIT_RATIO = 10;
/** Factor by which the slider's scale extends beyond the estimated throughput limit. */
const SCALE_HEADROOM = 1.25;
/** Debounce delay for keyboard changes to the slider. */
const DEBOUNCE_MS = 600;

/**
 * Slider for a client group's load, adjustable during playback. Each change injects a `load` fault at the playhead and
 * creates a branch.
 */
export function LoadDial({ load, clients, row }: Props): ReactNode {
  const { isMain } = useSide();
  if (!isMain || runNow().info?.nodes[clients.nodes[0]!]?.hasRate !== true) return null;
  const rate = unsampledLoad(clients.name, load.timeAt(row)) ?? load.clients(clients.name, row).load;
  return (
    <>
      <LoadBar {...{ load, clients, row, rate }} onChange={(next) => applyLoadChange(clients.name, next)} />
      <RecoveryThresholdButton />
    </>
  );
}

/** Opens the search for the highest load at which the system recovers. */
export function RecoveryThresholdButton(): ReactNode {
  if (!useOffersSearch("threshold")) return null;
  return (
    <TextButton className="xs" onClick={() => openExperiment("threshold")}>
      Recovery threshold
    </TextButton>
  );
}

interface BarProps extends Props {
  readonly rate: number;
  /** The highest load at which the system is known to recover. */
  readonly safe?: number | undefined;
  readonly onChange: (perSecond: number) => Promise<unknown>;
}

/** Slider for a request rate. Its track shows the loads at which the system recovers, is vulnerable, or is overloaded. */
export function LoadBar({ load, clients, row, rate, safe, onChange }: BarProps): ReactNode {
  const isReadOnly = useIsHidden("changes");
  const [draftRate, setDraftRate] = useState<number>();
  const debounceTimer = useRef(0);
  const { sampledUs } = load;
  const limits = useMemo(
    () => ({ of: [load, clients, sampledUs], known: new Map<string, ThroughputLimit | undefined>() }),
    [load, clients, sampledUs],
  ).known;
  const limitAt = (at: number): ThroughputLimit | undefined => {
    const key = `${load.periodAt(load.timeAt(at))[0]} ${load.configurationAt(at)}`;
    if (!limits.has(key) && clients.calls[0] !== undefined)
      limits.set(key, estimateThroughputLimit(load, clients.calls[0], at, false));
    return limits.get(key);
  };
  const peakLoad = Math.max(rate, load.maxLoad(clients.name));
  // Base the slider's maximum on the throughput limit at the start of the run, so that the maximum does not change
  // while the user drags the slider.
  const initial = limitAt(-1)?.perSecond ?? 0;
  const top = scaleTop(
    Math.max(2 * peakLoad, initial <= MAX_LIMIT_RATIO * peakLoad ? SCALE_HEADROOM * initial : 0),
  );
  // The start of a run, with its cold caches, would give too low an estimate.
  const isComputed = useRun(({ done, budget }) => done || budget !== undefined);
  const limit = isComputed ? limitAt(row) : undefined;
  const has = (kind: string): boolean => load.groups.some((group) => group.kind === kind);
  const capacity =
    limit !== undefined && limitApplies(load, clients.calls[0]!, row, false) ? limit : undefined;
  const percentOf = (perSecond: number): string => `${Math.min(100, (perSecond / top) * 100)}%`;
  const zones = { "--safe": percentOf(safe ?? 0), "--capacity": percentOf(capacity?.perSecond ?? top) };
  const shown = draftRate ?? rate;
  const zone =
    shown > (capacity?.perSecond ?? Infinity)
      ? "Overloaded"
      : safe !== undefined && (shown <= safe ? "Recovers" : "Vulnerable to metastable failure");
  const commit = (): void => {
    clearTimeout(debounceTimer.current);
    if (draftRate === undefined) return;
    void onChange(draftRate).then(() => setDraftRate((value) => (value === draftRate ? undefined : value)));
  };
  return (
    <div className={safe === undefined ? "load-dial" : "load-dial tested"} style={zones as CSSProperties}>
      <p className="load-scale second">
        <span>
          Load of {clients.name}: <b>{formatMean(shown)} req/s</b>
        </span>
        <span>{isReadOnly ? "read-only in this class link" : zone}</span>
      </p>
      <input
        type="range"
        disabled={isReadOnly}
        aria-label={`Load of ${clients.name}`}
        aria-valuetext={`${formatMean(shown)} requests per second`}
        min={0}
        max={top}
        step={stepOf(top)}
        value={shown}
        onChange={(event) => setDraftRate(event.currentTarget.valueAsNumber)}
        onPointerUp={commit}
        onKeyUp={() => {
          clearTimeout(debounceTimer.current);
          debounceTimer.current = window.setTimeout(commit, DEBOUNCE_MS);
        }}
        onBlur={commit}
      />
      <p className="load-scale second">
        <span>{safe === undefined ? 0 : `Safe load ${formatMean(safe)}`}</span>
        <span className="load-limit">
          {capacity === undefined
            ? `No maximum load estimate${isComputed ? `: ${explainMissingLimit(load, clients.calls[0] ?? "", row)}` : " yet"}`
            : `Estimated maximum load ${row < 0 ? "without faults" : "now"}: about ${formatMean(capacity.perSecond)} req/s, limited by ${capacity.service}`}
          {capacity !== undefined &&
            hasAssumedLimit(runNow().info, capacity.service) &&
            ", whose limit is assumed"}
          {capacity !== undefined && has("cache") && ", assuming the same cache hit ratio"}
          {capacity !== undefined && (has("stream") || has("queue")) && ", excluding consumers"}
        </span>
        <span>{formatInteger(top)}</span>
      </p>
    </div>
  );
}

/** Rounds up to 1, 1.5, 2, 3, 5, or 7 times a power of ten, so that the scale changes infrequently. */
function scaleTop(peak: number): number {
  const minTop = Math.max(10, peak);
  const decade = 10 ** Math.floor(Math.log10(minTop));
  return [1, 1.5, 2, 3, 5, 7, 10].map((step) => step * decade).find((top) => top >= minTop)!;
}

/** Returns a slider step of 1, 2, or 5 times a power of ten. */
function stepOf(top: number): number {
  const minStep = top / STEPS;
  const decade = 10 ** Math.floor(Math.log10(minStep));
  return decade * [1, 2, 5, 10].find((step) => step * decade >= minStep)!;
}

/** Formats the fault entry that sets a client group's load. */
const entryOf = (name: string, rate: string): string => `{ load: ${name}, to: ${rate} }`;
const RATE = /to: ([\d.]+)\/s/;

const isLoadChangeFor = (name: string, { yaml = "" }: FaultInfo): boolean =>
  yaml.includes(`load: ${name},`) && RATE.test(yaml);

/**
 * Returns a client group's request rate per second if it changed after the last metrics sample, and undefined
 * otherwise. The samples do not show such a change yet, so the rate is read from the latest `load` entry in the
 * scenario's `faults` list, up to the playhead.
 */
function unsampledLoad(name: string, sampledUs: number): number | undefined {
  const { timeUs } = playheadNow();
  const last = runNow().info?.faults.findLast(
    (fault) =>
      fault.atUs >= sampledUs && fault.atUs <= timeUs && !fault.disabled && isLoadChangeFor(name, fault),
  );
  return last && Number(RATE.exec(last.yaml!)![1]);
}

/** Sets a client group's load at the playhead. A second change at the same time replaces the first. */
async function applyLoadChange(name: string, perSecond: number): Promise<void> {
  const atUs = Math.ceil(playheadNow().timeUs);
  const yaml = entryOf(name, `${Number(perSecond.toPrecision(6))}/s`);
  const existing = runNow().info?.faults.find(
    (fault) => fault.isManual && fault.atUs === atUs && isLoadChangeFor(name, fault),
  );
  const errors = await edit(
    existing?.entry === undefined
      ? { do: "inject", atUs, yaml }
      : { do: "fault-text", fault: existing.entry, yaml },
  );
  if (errors.length === 0)
    announce(
      `From ${formatSeconds(atUs)} seconds, the load of ${name} is ${formatMean(perSecond)} requests per second`,
    );
}
