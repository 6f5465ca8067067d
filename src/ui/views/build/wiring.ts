import { callsKey, componentsOf, withSettings, type Component, type Data } from "./systems.ts";

/**
 * Edits the call graph of a scenario. A service may call several systems in sequence; clients and load balancers call
 * exactly one. The engine validates the result (no cycles, no unused components).
 */

/** Makes `from` call `to`. A service gains an additional call; any other component has its call replaced. */
export function connect(data: Data, from: string, to: string): Data {
  const caller = componentsOf(data).find(({ name }) => name === from);
  if (caller === undefined || caller.calls.includes(to)) return data;
  const before = caller.settings[callsKey(caller.kind)];
  const calls =
    caller.kind !== "service" || before === undefined
      ? to
      : Array.isArray(before)
        ? [...(before as readonly unknown[]), to]
        : [before, to];
  return withSettings(data, caller, { ...caller.settings, [callsKey(caller.kind)]: calls });
}

/** Removes the call from `from` to `to`, or redirects it to `instead` if provided. */
export function disconnect(data: Data, from: string, to: string, instead?: string): Data {
  const caller = componentsOf(data).find(({ name }) => name === from);
  return caller === undefined ? data : rewire(data, caller, to, instead);
}

/**
 * Removes a component and the faults that reference it. Its callers are redirected to the first system that the removed
 * component called. Returns an error message if a caller other than a service would be left with nothing to call.
 */
export function removeComponent(data: Data, name: string): Data | string {
  const removed = componentsOf(data).find((one) => one.name === name);
  if (removed === undefined) return data;
  const callers = componentsOf(data).filter(({ calls }) => calls.includes(name));
  const stranded = callers.find(({ kind }) => kind !== "service" && removed.calls.length === 0);
  if (stranded !== undefined) return `${stranded.name} would have no system to call`;
  const rewired = callers.reduce((all, caller) => rewire(all, caller, name, removed.calls[0]), data);
  const { faults, ...rest } = withSettings(rewired, removed, undefined);
  if (!Array.isArray(faults)) return rest;
  const others = faults.filter((fault) => isSame(replaceName(fault, name, `${name}-gone`), fault));
  return others.length === 0 ? rest : { ...rest, faults: others };
}

/** Top-level scenario sections, other than `clients` and `services`, that can refer to a component by name. */
const REFERENCING_SECTIONS = ["faults", "metrics", "claims", "params", "view"];

/** Renames a component throughout the scenario. Returns an error message if the name is taken. */
export function renameComponent(data: Data, name: string, next: string): Data | string {
  if (componentsOf(data).some((one) => one.name === next)) return `the name "${next}" is already in use`;
  const renamedCalls = componentsOf(data)
    .filter(({ calls }) => calls.includes(name))
    .reduce((all, caller) => rewire(all, caller, name, next), data);
  const sections = ["clients", "services"].map((section) => {
    const entries = Object.entries((renamedCalls[section] ?? {}) as Data);
    return [section, Object.fromEntries(entries.map(([key, value]) => [key === name ? next : key, value]))];
  });
  const referencingKeys = REFERENCING_SECTIONS.filter((key) => data[key] !== undefined);
  const others = referencingKeys.map((key) => [key, replaceName(data[key], name, next)]);
  const present = sections.filter(([section]) => data[section as string] !== undefined);
  return { ...renamedCalls, ...Object.fromEntries([...present, ...others]) } as Data;
}

function rewire(data: Data, caller: Component, from: string, to: string | undefined): Data {
  const { [callsKey(caller.kind)]: _, ...settings } = caller.settings;
  const calls = withCall(
    caller.settings[callsKey(caller.kind)],
    from,
    caller.calls.includes(to ?? "") ? undefined : to,
  );
  return withSettings(
    data,
    caller,
    calls === undefined ? settings : { ...settings, [callsKey(caller.kind)]: calls },
  );
}

/**
 * Returns a `calls` value with `from` replaced by `to`, or removed if `to` is undefined. Returns undefined if no calls
 * remain.
 */
function withCall(calls: unknown, from: string, to: string | undefined): unknown {
  if (calls === from) return to;
  if (Array.isArray(calls)) {
    const remaining = calls.map((call) => withCall(call, from, to)).filter((call) => call !== undefined);
    return remaining.length === 0
      ? undefined
      : remaining.length === 1 && typeof remaining[0] === "string"
        ? remaining[0]
        : remaining;
  }
  if (typeof calls !== "object" || calls === null || (calls as Data)["to"] !== from) return calls;
  return to === undefined ? undefined : { ...calls, to };
}

/** Keys that hold free text, which a rename must not change. */
const FREE_TEXT_KEYS = ["description", "label"];

/** Replaces a component name in all nested strings, including in forms such as `orders2` and `store.leader`. */
function replaceName(value: unknown, name: string, next: string): unknown {
  if (typeof value === "string")
    return value.replaceAll(new RegExp(`(?<![\\w-])${name}(?=\\d*(?![\\w-]))`, "g"), next);
  if (Array.isArray(value)) return value.map((item) => replaceName(item, name, next));
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value as Data);
  return Object.fromEntries(
    entries.map(([key, part]) => [key, FREE_TEXT_KEYS.includes(key) ? part : replaceName(part, name, next)]),
  );
}

const isSame = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);
