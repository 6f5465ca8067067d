/**
 * Converts the nemesis operations of a Jepsen history to faults.
 *
 * The shapes of the values are those of `jepsen.nemesis`, `jepsen.nemesis.combined` and `jepsen.nemesis.time`. Clock
 * strobes, packet shaping, file corruption and membership changes are left out and reported.
 */
import { formatDuration, InvalidInputError, isRecord, pluralize, shorten } from "../../base/index.ts";
import { readRecording, toNemesisSteps, type FaultEntry, type NemesisStep } from "../../history/index.ts";
import { reject } from "./csv.ts";
import type { RecordedFault } from "./repairs.ts";
import { parseEvent, type RecordedFaults } from "./timeline.ts";

type Action = Pick<RecordedFault, "kind" | "target" | "options">;

/** What the nemesis has done so far. Jepsen repairs all nodes, but a repair of a healthy node would be a fault without effect. */
interface Damage {
  readonly down: Set<string>;
  readonly paused: Set<string>;
  readonly clockOffsetsMs: Map<string, number>;
  isPartitioned: boolean;
}

/** Matches the description of a fault in a history that Lightcone exported, such as `cut n2 to n4 for 800ms`. */
const EXPORTED = /^(crash|restart|pause|resume|isolate|partition|cut|heal) (.+?)( for \S+)?(?: \[.*\])?$/;

const REPAIRS = ["heal", "restart", "resume"];

/**
 * Reads the nemesis operations of a history in EDN or JSON. A fault starts when its operation is invoked, and ends when
 * the operation that repairs it completes.
 *
 * @throws InvalidInputError if the history is malformed or has no times.
 */
export function readNemesis(text: string, file: string): RecordedFaults {
  const recording = readRecording(text, file);
  if (!recording.ok) throw new InvalidInputError(recording.error);
  const damage: Damage = {
    down: new Set(),
    paused: new Set(),
    clockOffsetsMs: new Map(),
    isPartitioned: false,
  };
  const faults: RecordedFault[] = [];
  const skipped: FaultEntry[] = [];
  for (const step of toNemesisSteps(recording.value.faults).flatMap(splitCompletions)) {
    const actions = actionsOf(step, damage, file);
    if (actions === undefined) skipped.push(step.first);
    if (step.first.timeUs === undefined || step.last.timeUs === undefined)
      reject({ file, line: step.first.line, column: 1 }, "this nemesis operation has no `time`", {
        accepted: ["history.edn", "history.json"],
      });
    for (const action of actions ?? []) {
      const us = Math.round((REPAIRS.includes(action.kind) ? step.last : step.first).timeUs! / 1000) * 1000;
      const location = { file, line: step.last.line, column: 1 };
      faults.push({ ...action, time: { kind: "offset", us, zone: "", text: formatDuration(us), location } });
    }
  }
  const notes = Array.from(
    Map.groupBy(skipped, ({ f }) => f),
    ([f, entries]) =>
      `Left out ${pluralize(entries.length, `"${shorten(f)}" operation`)} (from line ${entries[0]!.line}) with no equivalent fault, or with no completion that lists its nodes.`,
  );
  const failed = recording.value.faults.filter(
    ({ hasError, value }) =>
      hasError ||
      (isRecord(value) && /\b(?:error|exception|failed)\b/i.test(JSON.stringify(Object.values(value)))),
  );
  if (failed.length > 0)
    notes.push(
      `${pluralize(failed.length, "operation")} ended with an error (from line ${failed[0]!.line}) and may have had no effect. Check the faults at those times.`,
    );
  return { faults, notes };
}

/** Separates two results of the same function, as in a history from which the invocations were removed. */
function splitCompletions(step: NemesisStep): NemesisStep[] {
  const { first, last } = step;
  const isResult =
    grudgeOf(first.value) !== undefined || (isRecord(first.value) && /^(?:kill|pause)$/.test(first.f));
  return isResult && first !== last ? [first, last].map((entry) => ({ first: entry, last: entry })) : [step];
}

/** Returns the faults of a step, or undefined if it has no equivalent. */
function actionsOf({ first, last }: NemesisStep, damage: Damage, file: string): Action[] | undefined {
  const { f, value } = last;
  if (f === "end" && typeof value === "string" && value.startsWith("end of ")) return [];
  const [, kind, target = "", span = ""] = (typeof value === "string" && EXPORTED.exec(value)) || [];
  if (kind === f) {
    const location = { file, line: last.line, column: 1 };
    return [parseEvent({ text: kind + span, location }, { text: target.replace(" to ", "->"), location })];
  }
  const result = JSON.stringify(value);
  const grudge = grudgeOf(value);
  if (grudge !== undefined) {
    damage.isPartitioned ||= grudge.size > 0;
    return partitionOf(grudge);
  }
  if (/network-healed|fully connected/.test(result) || /^(?:heal|(?:stop|heal)-partition.*)$/.test(f)) {
    const wasPartitioned = damage.isPartitioned;
    damage.isPartitioned = false;
    return wasPartitioned ? [{ kind: "heal", target: "partitions" }] : [];
  }
  if (/^check-(?:clock-)?offsets$/.test(f)) return [];
  if (/^bump(?:-clock)?$/.test(f) && isRecord(first.value))
    return stepClocks(Object.entries(first.value), damage);
  const nodes = nodesOf(value) ?? nodesOf(first.value);
  if (/^reset(?:-clock)?$/.test(f)) {
    const offsets = [...damage.clockOffsetsMs].filter(([node]) => nodes?.includes(node) ?? true);
    return stepClocks(
      offsets.map(([node, ms]) => [node, -ms]),
      damage,
    );
  }
  // In `node-start-stopper`, `start` starts the fault, and only the result says which one it is.
  const verb = /^(?:start|stop)$/.test(f)
    ? (/\[":?(kill|pause|restart|resume)e?d"/.exec(result)?.[1] ?? f)
    : f;
  if (/^(?:kill|crash)(?:-nodes?)?$/.test(verb) && nodes) {
    for (const node of nodes) damage.paused.delete(node);
    return mark("crash", nodes, damage.down);
  }
  if (/^pause(?:-nodes?)?$/.test(verb) && nodes)
    return mark(
      "pause",
      nodes.filter((node) => !damage.down.has(node)),
      damage.paused,
    );
  const isAll = [first.value, value].includes(":all") || [first.value, value].includes("all");
  if (!nodes && !isAll) return undefined;
  if (/^(?:re)?start(?:-nodes?)?$/.test(verb)) return unmark("restart", nodes, damage.down);
  return /^resume(?:-nodes?)?$/.test(verb) ? unmark("resume", nodes, damage.paused) : undefined;
}

/** Returns the nodes of a list, or of a map from each node to its result. */
function nodesOf(value: unknown): string[] | undefined {
  if (isRecord(value)) return Object.keys(value).map(nameOf);
  const isList = Array.isArray(value) && value.every((node) => typeof node === "string");
  return isList ? value.map(nameOf) : undefined;
}

/** Old tests name nodes with keywords. */
const nameOf = (node: string): string => node.replace(/^:/, "");

function mark(kind: string, nodes: readonly string[], affected: Set<string>): Action[] {
  const added = nodes.filter((node) => !affected.has(node));
  for (const node of added) affected.add(node);
  return actionOn(kind, added);
}

function unmark(kind: string, nodes: readonly string[] | undefined, affected: Set<string>): Action[] {
  return actionOn(
    kind,
    (nodes ?? [...affected]).filter((node) => affected.delete(node)),
  );
}

function actionOn(kind: string, nodes: readonly string[]): Action[] {
  return nodes.length === 0 ? [] : [{ kind, target: nodes.length === 1 ? nodes[0] : nodes }];
}

function stepClocks(
  steps: readonly (readonly [string, unknown])[],
  { clockOffsetsMs }: Damage,
): Action[] | undefined {
  if (steps.some(([, ms]) => typeof ms !== "number")) return undefined;
  return (steps as [string, number][]).flatMap(([key, ms]) => {
    const node = nameOf(key);
    clockOffsetsMs.set(node, (clockOffsetsMs.get(node) ?? 0) + ms);
    return ms === 0
      ? []
      : { kind: "clock-step", target: node, options: { by: formatDuration(Math.round(ms * 1000)) } };
  });
}

/** A grudge maps each node to the nodes whose packets it drops. */
type Grudge = ReadonlyMap<string, readonly string[]>;

/** Parses `[:isolated GRUDGE]`, or the text `Cut off GRUDGE` of old versions. */
function grudgeOf(value: unknown): Grudge | undefined {
  if (typeof value === "string" && value.startsWith("Cut off {")) {
    const namesIn = (text: string): string[] => (text.match(/[^\s",]+/g) ?? []).map(nameOf);
    const pairs = value.slice("Cut off {".length).matchAll(/([^\s,]{1,255}) #?[{([]([^})\]]*)[})\]]/g);
    return new Map(
      Array.from(pairs, ([, node, others]) => [namesIn(node!)[0] ?? "", namesIn(others!).sort()]),
    );
  }
  const [tag, map] = Array.isArray(value) ? (value as unknown[]) : [];
  if (typeof tag !== "string" || nameOf(tag) !== "isolated" || !isRecord(map)) return undefined;
  return new Map(Object.entries(map).map(([node, others]) => [nameOf(node), (nodesOf(others) ?? []).sort()]));
}

/** Returns one partition if the grudge separates disjoint groups, and otherwise the directed links that it cuts. */
function partitionOf(grudge: Grudge): Action[] {
  const nodes = [...grudge.keys()].filter((node) => grudge.get(node)!.length > 0).sort();
  const groups = [...Map.groupBy(nodes, (node) => grudge.get(node)!.join()).values()];
  const droppedBy = (group: readonly string[]): readonly string[] => grudge.get(group[0]!)!;
  const isDisjoint = groups.every(
    (group) => droppedBy(group).join() === nodes.filter((node) => !group.includes(node)).join(),
  );
  if (isDisjoint && groups.length > 0) return [{ kind: "partition", target: groups }];
  return groups.map((group) => ({ kind: "cut", target: [droppedBy(group), group] }));
}
