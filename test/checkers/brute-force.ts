import type { HistoryEntry, Value } from "../../src/history/index.ts";

/**
 * Checks linearizability directly from its definition, by trying every order of the calls that respects real time on a
 * naive model. Shares no code with the checkers. Feasible for about a dozen calls.
 */
export function isLinearizable(model: string, entries: readonly HistoryEntry[]): boolean {
  const byKey = new Map<string | undefined, Call[]>();
  for (const call of toCalls(entries)) byKey.set(call.key, [...(byKey.get(call.key) ?? []), call]);
  return [...byKey.values()].every((calls) => canOrder(model, calls, initial(model)));
}

interface Call {
  readonly key: string | undefined;
  readonly f: string;
  readonly input: Value;
  /** The result, or undefined if it is unknown. */
  readonly output: Value | undefined;
  /** `mismatch` is a cas whose comparison failed. */
  readonly outcome: "ok" | "mismatch" | "unknown";
  readonly start: number;
  readonly end: number;
}

function toCalls(entries: readonly HistoryEntry[]): Call[] {
  const calls: Call[] = [];
  entries.forEach((entry, start) => {
    if (entry.type !== "invoke") return;
    const end = entries.findIndex((other, index) => index > start && other.process === entry.process);
    const completion = end < 0 || entries[end]!.type === "invoke" ? undefined : entries[end]!;
    const base = { key: entry.key, f: entry.f, input: entry.value, start };
    if (completion === undefined || completion.type === "info") {
      calls.push({ ...base, output: undefined, outcome: "unknown", end: Infinity });
    } else if (completion.type === "ok") {
      calls.push({ ...base, output: completion.value, outcome: "ok", end });
    } else if (entry.f === "cas" && completion.error === undefined) {
      calls.push({ ...base, output: undefined, outcome: "mismatch", end });
    }
  });
  return calls;
}

function canOrder(model: string, calls: readonly Call[], state: readonly Value[]): boolean {
  if (calls.every((call) => call.outcome === "unknown")) return true;
  const firstEnd = Math.min(...calls.map((call) => call.end));
  return calls.some((call) => {
    if (call.start > firstEnd) return false;
    const rest = calls.filter((other) => other !== call);
    return outcomes(model, state, call).some((next) => canOrder(model, rest, next));
  });
}

/** Returns the possible states after a call. An unordered queue may return any of its elements. */
function outcomes(model: string, state: readonly Value[], call: Call): (readonly Value[])[] {
  const isAny = model === "unordered-queue" && call.f === "dequeue" && state.length > 0;
  if (!isAny) return [apply(model, state, call) ?? []].slice(apply(model, state, call) === undefined ? 1 : 0);
  return state.flatMap((element, index) =>
    call.output === undefined || call.output === element ? [state.toSpliced(index, 1)] : [],
  );
}

function initial(model: string): readonly Value[] {
  if (model === "counter") return [0];
  if (model === "multi-register") return [null, null];
  return model.endsWith("register") ? [null] : model === "kv" ? [""] : [];
}

/**
 * Applies a call and returns the new state, or undefined if the call is not allowed. The state is a list: one value for
 * a register, and the elements otherwise.
 */
function apply(model: string, state: readonly Value[], call: Call): readonly Value[] | undefined {
  const { f, input, output } = call;
  if (model === "counter") return applyToCounter(state[0] as number, call);
  if (model === "multi-register") return applyToRegisters(state, call);
  const text = (value: Value): string =>
    JSON.stringify(model === "set" ? sortedOnce(value as Value[]) : model === "kv" ? (value ?? "") : value);
  const sees = (value: Value): boolean => output === undefined || text(output) === text(value);
  switch (f) {
    case "acquire":
      return state.length === 0 ? [true] : undefined;
    case "release":
      return state.length === 1 ? [] : undefined;
    case "write":
    case "put":
      return [input];
    case "get":
      return sees(state[0]!) ? state : undefined;
    case "read":
      return sees(model.endsWith("register") ? state[0]! : state) ? state : undefined;
    case "cas":
      return compareAndSet(state, call, text);
    case "append":
      return model === "kv" ? [appended(state[0]!, input)] : [...state, input];
    case "add":
      return state.includes(input) ? state : [...state, input];
    case "enqueue":
      return [...state, input];
    default:
      return sees(state[0] ?? null) ? state.slice(1) : undefined;
  }
}

function applyToCounter(held: number, { f, input, output }: Call): readonly Value[] | undefined {
  if (f === "read") return output === undefined || output === held ? [held] : undefined;
  return [held + (f === "dec" ? -1 : 1) * ((input as number | null) ?? 1)];
}

/** Applies a call to the registers x and y. */
function applyToRegisters(
  [x, y]: readonly Value[],
  { f, input, output }: Call,
): readonly Value[] | undefined {
  if (f === "write") {
    const written = input as Record<string, Value>;
    return [written["x"] ?? x!, written["y"] ?? y!];
  }
  if (f === "txn") {
    const seen = (output as Value[][] | undefined)?.[0]![2];
    return seen === undefined || seen === x ? [x!, (input as Value[][])[1]![2]!] : undefined;
  }
  const seen = output as Record<string, Value> | undefined;
  return seen === undefined || (seen["x"] === x && seen["y"] === y) ? [x!, y!] : undefined;
}

/** Appends text to a value. Appending to a non-string produces a value that no read can match. */
function appended(held: Value, text: Value): Value {
  return typeof (held ?? "") === "string"
    ? `${(held ?? "") as string}${text as string}`
    : { unreadable: [held, text] };
}

function compareAndSet(
  state: readonly Value[],
  call: Call,
  text: (value: Value) => string,
): readonly Value[] | undefined {
  const [expected, next] = call.input as readonly [Value, Value];
  const holds = text(state[0]!) === text(expected);
  if (call.outcome === "mismatch") return holds ? undefined : state;
  if (holds) return [next];
  return call.outcome === "unknown" ? state : undefined;
}

function sortedOnce(values: readonly Value[]): Value[] {
  return [...new Set(values)].sort((a, b) => Number(a) - Number(b));
}
