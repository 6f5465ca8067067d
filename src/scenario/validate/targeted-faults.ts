import type * as z from "zod";
import { formatDuration } from "../../base/index.ts";
import type { WorkloadKind } from "../../workloads/index.ts";
import { systemsSelectedBy, type Nodes } from "../parse/parsed-sections.ts";
import { earliestUs } from "../compile/fault-plan.ts";
import type { FaultEntry } from "../schema/fault-schema.ts";
import type { Path } from "../parse/source-location.ts";
import { unknownAt, type Diagnostic } from "../parse/diagnostic.ts";
import { acceptsOperation, workloadOf } from "../compile/workload.ts";

/** Reports faults that target an unknown or unsupported client, operation, setting, timer or message. */
export function checkTargetedFault(fault: FaultEntry, nodes: Nodes, path: Path): Diagnostic[] {
  if ("operation" in fault) return checkOperation(fault, nodes, path);
  if ("reconfigure" in fault) return checkReconfigure(fault, nodes, path);
  if ("admin" in fault) return checkCommandTargets(fault, nodes, path);
  if ("deliver" in fault) return checkType(fault.type, nodes, path);
  if ("fire-timer" in fault) return checkTimer(fault, nodes, path);
  if (!("drop-message" in fault || "delay-message" in fault)) return [];
  return [...checkSent(fault, path), ...checkType(fault.type, nodes, path)];
}

function checkOperation(
  { operation: client, do: requested }: Extract<FaultEntry, { operation: string }>,
  { groups, clients, areClientsKnown }: Nodes,
  path: Path,
): Diagnostic[] {
  if (!areClientsKnown) return [];
  const errorPath = [...path, "operation"];
  if (groups.length === 0)
    return [
      { path: errorPath, problem: "there are no clients: the scenario has no workload", found: client },
    ];
  const own = groups.filter((group) => group.clients.includes(client));
  const kinds = (own.length === 0 ? groups : own).map(({ workload }) => workloadOf(workload));
  return [
    ...(own.length > 0 ? [] : [unknownAt(errorPath, "client", client, clients)]),
    ...(kinds.some((kind) => acceptsOperation(kind, requested))
      ? []
      : [wrongOperation(requested, kinds, path)]),
  ];
}

/** Reports an operation that these clients do not support, or that uses the syntax of another workload. */
function wrongOperation(requested: object, kinds: readonly WorkloadKind[], path: Path): Diagnostic {
  const [name, input] = Object.entries(requested)[0] as [string, unknown];
  const errorPath = [...path, "do", name];
  const forms = kinds.flatMap(({ operations }) => operations[name]?.shape[name] ?? []);
  if (forms.length > 0) {
    const problem = `${name} has a different syntax for these clients`;
    const accepted = forms.map((form) => (form as z.ZodType).description ?? "");
    return { path: errorPath, problem, found: JSON.stringify(input), accepted };
  }
  const known = kinds.flatMap(({ operations }) => Object.keys(operations));
  return { ...unknownAt(errorPath, "operation", name, known), atKey: true };
}

/** Reports settings that cannot be changed at run time, and a new policy for clients that have none. */
function checkReconfigure(
  { reconfigure, to }: Extract<FaultEntry, { reconfigure: readonly string[] }>,
  nodes: Nodes,
  path: Path,
): Diagnostic[] {
  if (Object.keys(to).length === 0)
    return [{ path: [...path, "to"], problem: '"to" must contain at least one setting' }];
  const isSystem = (selector: string): boolean =>
    nodes.replicas.includes(selector) || nodes.systems.some(({ name }) => name === selector);
  return reconfigure.flatMap((selector): Diagnostic[] => {
    const groups = nodes.groups.filter(
      ({ name, clients }) => name === selector || clients.includes(selector),
    );
    if (
      groups.some(({ workload }) => (workload as { policy?: unknown }).policy === undefined) &&
      "policy" in to
    )
      return [
        {
          path: [...path, "to", "policy"],
          atKey: true,
          problem: `${selector} has no policy to reconfigure`,
          accepted: ["policy: {} for these clients"],
        },
      ];
    // Skip an unrecognized target if the replicas or clients are unknown: it may be defined in a section that failed to
    // parse.
    if (groups.length === 0 && !(nodes.areReplicasKnown && (nodes.areClientsKnown || isSystem(selector))))
      return [];
    const known =
      groups.length > 0
        ? ["policy"]
        : systemsSelectedBy(selector, nodes).flatMap(({ program }) => program.config?.reconfigurable ?? []);
    if (known.length === 0)
      return [
        {
          path: [...path, "reconfigure"],
          problem: `${selector} has no settings that can be changed while it runs`,
          found: selector,
        },
      ];
    return Object.keys(to)
      .filter((key) => !known.includes(key))
      .map((key) => ({
        path: [...path, "to", key],
        atKey: true,
        problem: `"${key}" cannot be changed in ${selector} while it runs`,
        found: key,
        accepted: [...new Set(known)],
      }));
  });
}

/** Rejects a `target` that names more nodes than the command accepts. */
function checkCommandTargets(
  { admin, command, target }: Extract<FaultEntry, { admin: readonly string[] }>,
  nodes: Nodes,
  path: Path,
): Diagnostic[] {
  const program = admin
    .flatMap((selector) => systemsSelectedBy(selector, nodes))
    .find((system) => system.program.admin?.commands?.includes(command) === true)?.program;
  if (target === undefined || program === undefined || program.admin?.commandTargets === "many") return [];
  const errorPath = [...path, "target"];
  if (program.admin?.commandTargets === undefined)
    return [{ path: errorPath, atKey: true, problem: `the command "${command}" takes no "target"` }];
  const isGroup = (selector: string): boolean =>
    /^all$|(^|\.)followers$/.test(selector) ||
    nodes.systems.some(({ name, replicas }) => name === selector && replicas.length > 1);
  if (new Set(target).size === 1 && !isGroup(target[0]!)) return [];
  const problem = `the command "${command}" takes one node, but "target" names several`;
  return [
    { path: errorPath, problem, found: target.join(", "), accepted: ["one node", "follower", "random"] },
  ];
}

function checkTimer(
  { "fire-timer": fire, timer }: Extract<FaultEntry, { "fire-timer": readonly string[] }>,
  nodes: Nodes,
  path: Path,
): Diagnostic[] {
  if (nodes.systems.length === 0 || fire.some((name) => nodes.clients.includes(name))) return [];
  const known = fire.flatMap((selector) =>
    systemsSelectedBy(selector, nodes).flatMap(({ program }) => program.timers),
  );
  return known.includes(timer) ? [] : [unknownAt([...path, "timer"], "timer", timer, [...new Set(known)])];
}

type MessageEntry = Extract<FaultEntry, { sent: number }>;

/**
 * Checks that the message is sent strictly before the fault. A fault runs before all other events with the same
 * timestamp, so a message sent at that time is not yet in flight.
 */
function checkSent({ at, sent }: MessageEntry, path: Path): Diagnostic[] {
  const atUs = earliestUs(at);
  if (at.kind !== "constant" || sent < atUs) return [];
  const problem = `the message is sent at ${formatDuration(sent)}, not before the fault at ${formatDuration(atUs)}`;
  return [{ path: [...path, "sent"], problem, accepted: [`a time before ${formatDuration(atUs)}`] }];
}

function checkType(type: string | undefined, { systems, groups }: Nodes, path: Path): Diagnostic[] {
  if (type === undefined || systems.length === 0) return [];
  const sent = systems.flatMap(({ program }) => Object.keys(program.messages));
  const known = [...new Set([...sent, ...(groups.length === 0 ? [] : ["Request"])])];
  return known.includes(type) ? [] : [unknownAt([...path, "type"], "message type", type, known)];
}
