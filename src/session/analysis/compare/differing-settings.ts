import { isDeepEqual, isRecord } from "../../../base/index.ts";
import { dataOf } from "../../../scenario/index.ts";
import type { RunInfo } from "../../api.ts";
import type { RowPair } from "./differences.ts";

type Variant = Pick<RunInfo, "text" | "seed">;

/** Lists every difference between the inputs of two runs. A map that only one of them has is a single row. */
export function differingSettings(a: Variant, b: Variant): RowPair[] {
  return differencesAt([], inputsOf(a), inputsOf(b)).map((one) => ({
    label: one.path.join(" › "),
    a: formatValue(one.a),
    b: formatValue(one.b),
  }));
}

/** Returns the parts of a scenario that determine its run and verdicts. */
function inputsOf({ text, seed }: Variant): object {
  const {
    cluster,
    services,
    schemas,
    network,
    workload,
    clients,
    faults = [],
    nemesis,
    checks,
    run,
  } = dataOf(text);
  const settings = { cluster, services, schemas, network, workload, clients, faults, nemesis, checks };
  return { ...settings, run: { ...(run as object), seed } };
}

/** Lists the values that differ in two scenarios. The path of a component's setting starts with the component. */
export function differencesAt(
  path: readonly string[],
  a: unknown,
  b: unknown,
): { path: string[]; a: unknown; b: unknown }[] {
  if (isDeepEqual(a, b)) return [];
  if (isRecord(a) && isRecord(b))
    return Object.keys({ ...a, ...b }).flatMap((key) => differencesAt([...path, key], a[key], b[key]));
  const isComponent = path.length > 1 && ["services", "clients"].includes(path[0]!);
  return [{ path: path.slice(isComponent ? 1 : 0), a, b }];
}

function formatValue(value: unknown, isNested = false): string {
  if (value === undefined) return "not set";
  if (typeof value === "string") return value;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const text = Array.isArray(value)
    ? value.map((item) => formatValue(item)).join("; ") || "none"
    : Object.entries(value)
        .map(([key, item]) => `${toWords(key)} ${formatValue(item, true)}`)
        .join(", ") || "default settings";
  return isNested ? `(${text})` : text;
}

function toWords(key: string): string {
  return key.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}
