import { addCall, callFor, TIME_PART, type EndedCall } from "../../rpc/index.ts";
import type { Context } from "../../runtime/index.ts";
import { answer, type Answer } from "../answer.ts";
import { putIn } from "../slab.ts";
import { begin, keep, lifetimeOption, use } from "./entries.ts";
import { ownTime, type Asker, type CacheState, type Entry, type Task } from "./state.ts";

type Fetch = Extract<Task, { kind: "fetch" }>;

/** Serves a read from the cache or fetches it from the backing system. */
export function onRead(state: CacheState, asker: Asker, ctx: Context): void {
  const { key } = asker.request;
  const nowUs = ctx.monotonicTime();
  const unwritten = state.unwritten.size === 0 ? undefined : state.unwritten.get(key);
  const entry = use(state, key, ctx);
  if (entry !== undefined && nowUs >= entry.freshUntilUs)
    state.expired[lifetimeOption(state.options, entry.value)]++;
  if (
    entry?.ttlUs !== undefined &&
    nowUs >= entry.storedUs + Math.round((state.options.refreshAhead ?? 1) * entry.ttlUs) &&
    nowUs < entry.freshUntilUs + state.options.staleWhileRevalidate
  )
    state.hasRenewedHit = true;
  if (unwritten !== undefined) {
    state.hits++;
    reply(asker, unwritten.value, ctx);
  } else if (entry !== undefined && nowUs < entry.freshUntilUs) {
    state.hits++;
    reply(asker, entry.value, ctx);
    const { options } = state;
    if (
      lifetimeOption(options, entry.value) === "negativeTtl" &&
      nowUs >= entry.storedUs + (options.ttl ?? Infinity)
    )
      state.hasLateAbsentHit = true;
    if (nowUs >= entry.refreshFromUs && fetchAhead(state, asker, ctx))
      state.refreshed[lifetimeOption(state.options, entry.value)]++;
    if (entry.ttlUs !== undefined) begin(state, key, entry, entry.ttlUs, nowUs);
  } else if (entry !== undefined && nowUs < entry.freshUntilUs + state.options.staleWhileRevalidate) {
    state.stale++;
    reply(asker, entry.value, ctx);
    fetchAhead(state, asker, ctx);
  } else {
    state.misses++;
    const { singleFlight, leases } = state.options;
    const under = singleFlight || leases ? state.fetches.get(key)?.at(-1) : undefined;
    if (under === undefined) {
      fetch(state, asker, [asker], ctx);
    } else {
      state.joined++;
      (state.tasks.at[under] as Fetch).askers.push(asker);
    }
  }
}

/** Starts a background refresh unless the key is already being fetched. Returns whether it started one. */
function fetchAhead(state: CacheState, asker: Asker, ctx: Context): boolean {
  if (state.fetches.has(asker.request.key)) return false;
  fetch(state, asker, [], ctx);
  return true;
}

function fetch(state: CacheState, { request }: Asker, askers: Asker[], ctx: Context): void {
  const { key } = request;
  const place = putIn<Task>(state.tasks, { kind: "fetch", key, askers, isVoid: false });
  const others = state.fetches.get(key);
  if (others === undefined) state.fetches.set(key, [place]);
  else others.push(place);
  callFor(state.downstream, { index: 0 }, place, request, originOf(request), ctx);
}

export function originOf({ tenant, priority }: Asker["request"]) {
  return tenant === undefined && priority === undefined ? undefined : { tenant, priority, untilUs: Infinity };
}

/** Handles the result of a fetch and responds to the requests waiting for it. */
export function onFetched(
  state: CacheState,
  place: number,
  fetched: Fetch,
  ended: EndedCall,
  ctx: Context,
): void {
  const { key, askers, isVoid } = fetched;
  const nowUs = ctx.monotonicTime();
  const kept = ended.call.isStateless ? undefined : ended.value;
  if (ended.type === "ok") state.refreshedUs = nowUs;
  if (!isVoid) endFetch(state, key, place);
  if (ended.type === "ok" && isVoid) state.voided++;
  else if (ended.type === "ok" && !hasNewer(state, key, ended.call.sinceUs, nowUs))
    keep(state, key, kept, ctx);
  askers.forEach((asker, index) => {
    const { client, request, readyUs } = asker;
    const time = ownTime(asker);
    if (index === 0 && readyUs === ended.call.sinceUs) addCall(time, ended.call, nowUs);
    // A request that coalesced with another fetch or a refresh counts its wait as queue time.
    else time[TIME_PART.queue] = nowUs - readyUs;
    const { type: outcome, error } = ended;
    const result = outcome === "ok" ? found(kept) : { outcome, ...(error !== undefined && { error }) };
    answer(client, request, result, ctx, time);
  });
}

/** Whether a fresh entry was stored while this fetch was in flight. That entry is equally recent and keeps its TTL. */
function hasNewer({ entries }: CacheState, key: string, sinceUs: number, nowUs: number): boolean {
  const entry = entries.get(key);
  return entry !== undefined && entry.storedUs >= sinceUs && entry.freshUntilUs > nowUs;
}

function endFetch({ fetches }: CacheState, key: string, place: number): void {
  const others = fetches.get(key)!.filter((one) => one !== place);
  if (others.length === 0) fetches.delete(key);
  else fetches.set(key, others);
}

function reply(asker: Asker, value: Entry["value"], ctx: Context): void {
  answer(asker.client, asker.request, found(value), ctx, ownTime(asker));
}

function found(value: Entry["value"]): Answer {
  return value === undefined ? { outcome: "ok", isStateless: true } : { outcome: "ok", value };
}
