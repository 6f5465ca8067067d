import { callsKey, componentsOf, withSettings, type Component, type Data } from "./systems.ts";

/**
 * Who calls whom. A service may call several systems, one after another; clients and balancers call one. Whether the wires make
 * sense (no circles, nobody idle) is for the engine to say.
 */

/** `from` calls `to` as well, or in place of the system that it called. */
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

/** `from` calls `to` no more, but `instead` where that is given. */
export function disconnect(data: Data, from: string, to: string, instead?: string): Data {
  const caller = componentsOf(data).find(({ name }) => name === from);
  return caller === undefined ? data : rewire(data, caller, to, instead);
}

/** Removes a component. Who called it calls the first system that it called itself; faults that name it go with it. */
export function removeComponent(data: Data, name: string): Data | string {
  const gone = componentsOf(data).find((one) => one.name === name);
  if (gone === undefined) return data;
  const callers = componentsOf(data).filter(({ calls }) => calls.includes(name));
  const stranded = callers.find(({ kind }) => kind !== "service" && gone.calls.length === 0);
  if (stranded !== undefined) return `${stranded.name} would have nobody to call`;
  const rewired = callers.reduce((all, caller) => rewire(all, caller, name, gone.calls[0]), data);
  const { faults, ...rest } = withSettings(rewired, gone, undefined);
  if (!Array.isArray(faults)) return rest;
  const others = faults.filter((fault) => isSame(renamed(fault, name, `${name}-gone`), fault));
  return others.length === 0 ? rest : { ...rest, faults: others };
}

/** Sections in which a component can be named besides its own and its callers'. */
const NAMING = ["faults", "metrics", "claims", "params", "view"];

/** Another name, wherever the document has the old one. */
export function renameComponent(data: Data, name: string, next: string): Data | string {
  if (componentsOf(data).some((one) => one.name === next)) return `there is another "${next}" already`;
  const renamedCalls = componentsOf(data)
    .filter(({ calls }) => calls.includes(name))
    .reduce((all, caller) => rewire(all, caller, name, next), data);
  const sections = ["clients", "services"].map((section) => {
    const entries = Object.entries((renamedCalls[section] ?? {}) as Data);
    return [section, Object.fromEntries(entries.map(([key, value]) => [key === name ? next : key, value]))];
  });
  const naming = NAMING.filter((key) => data[key] !== undefined);
  const others = naming.map((key) => [key, renamed(data[key], name, next)]);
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

/** Calls as they are written, with another name or without it; undefined where none is left. */
function withCall(calls: unknown, from: string, to: string | undefined): unknown {
  if (calls === from) return to;
  if (Array.isArray(calls)) {
    const left = calls.map((call) => withCall(call, from, to)).filter((call) => call !== undefined);
    return left.length === 0 ? undefined : left.length === 1 && typeof left[0] === "string" ? left[0] : left;
  }
  if (typeof calls !== "object" || calls === null || (calls as Data)["to"] !== from) return calls;
  return to === undefined ? undefined : { ...calls, to };
}

/** Texts for people, where a name is only a word. */
const PROSE = ["description", "label"];

/** `orders`, `orders2` and `store.leader` in all strings. */
function renamed(value: unknown, name: string, next: string): unknown {
  if (typeof value === "string")
    return value.replaceAll(new RegExp(`(?<![\\w-])${name}(?=\\d*(?![\\w-]))`, "g"), next);
  if (Array.isArray(value)) return value.map((item) => renamed(item, name, next));
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value as Data);
  return Object.fromEntries(
    entries.map(([key, part]) => [key, PROSE.includes(key) ? part : renamed(part, name, next)]),
  );
}

const isSame = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);
