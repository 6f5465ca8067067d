/**
 * The parts of a fault description after its kind:
 * - `target`: the target as written in the scenario, such as `n2`.
 * - `args`: the arguments, such as `+1s`.
 * - `suffix`: the duration and the bracketed list of nodes that the target resolved to, such as ` for 2s [n2]`.
 */
interface FaultParts {
  readonly target: string;
  readonly args: string;
  readonly suffix: string;
}

/** Formatters for fault kinds whose scenario keywords do not read as English. Other kinds are displayed unchanged. */
const FORMATTERS: Readonly<Record<string, (parts: FaultParts) => string>> = {
  "clock-step": ({ target, args, suffix }) => `clock of ${target} steps ${args}${suffix}`,
  "clock-drift": ({ target, args, suffix }) =>
    `clock of ${target} ${args === "none" ? "stops drifting" : `runs ${args}`}${suffix}`,
  "slow-node": ({ target, args, suffix }) => `slow CPU ${target} ${args}${suffix}`,
  "disk-stall": ({ target, suffix }) => `disk of ${target} stalls${suffix}`,
  "disk-slow": ({ target, args, suffix }) => `slow disk ${target} ${args}${suffix}`,
  "disk-lose-writes": ({ target, suffix }) => `disk of ${target} loses writes${suffix}`,
  admin: ({ target, args, suffix }) => `${target}: ${args}${suffix}`,
  reseed: ({ target }) => `switch to seed ${target}`,
  "drop-message": ({ target, suffix }) => `drop ${target}${suffix}`,
  "delay-message": ({ target, args, suffix }) => `delay ${target} ${args}${suffix}`,
};

/** Patterns that match the arguments after the target, by fault kind. */
const ARGUMENT_PATTERNS: Readonly<Record<string, RegExp>> = {
  "clock-step": / [+-]\S+$/,
  "clock-drift": / (none|[\d.]+(%| ppm) \w+)$/,
  "slow-node": / [×+].*$/,
  "disk-slow": / [×+].*$/,
  admin: / [^\s()]+( \(.*\))?$/,
  "delay-message": / by \S+$/,
};

/**
 * Formats a fault description for the UI. For example, `clock-step n2 +1s` becomes `clock of n2 steps +1 s`, and
 * `drop-message Vote n1 to n2 sent at 2.1s` becomes `drop Vote n1 to n2`. Unrecognized text is preserved.
 */
export function formatFaultLabel(description: string): string {
  const text = withoutRedundantNode(description);
  const [, ended, after, nodes = ""] = /^end of (.*) for (\S+?)( \[.*\])?$/.exec(text) ?? [];
  if (ended !== undefined) return withUnits(formatFaultEnd(ended, after!)) + nodes;
  const [, kind = "", details = "", suffix = ""] =
    /^(\S+) (.*?)((?: for \S+)?(?: \[.*\])?)$/.exec(text) ?? [];
  const formatter = Object.hasOwn(FORMATTERS, kind) ? FORMATTERS[kind]! : undefined;
  if (formatter === undefined) return kind === "operation" ? text : withUnits(text);
  const parts = details.replace(/ sent at \S+/, "");
  const rest = ARGUMENT_PATTERNS[kind]?.exec(parts)?.[0] ?? "";
  return withUnits(
    formatter({ target: parts.slice(0, parts.length - rest.length), args: rest.trim(), suffix }),
  );
}

/** Short names by fault kind. `$` stands for the target. */
const FAULT_NAMES: Readonly<Record<string, string>> = {
  partition: "Partition",
  heal: "Network healed",
  cut: "Link cut",
  "slow-link": "Slow link",
  "packet-loss": "Packet loss",
  duplicate: "Duplicate messages",
  reorder: "Reordered messages",
  crash: "$ crashed",
  restart: "$ restarted",
  pause: "$ paused",
  resume: "$ resumed",
  isolate: "$ isolated",
  reconfigure: "$ reconfigured",
};

/**
 * Returns a short name of a fault for a timeline or chart, such as `Partition`, `postgres paused` or `Load 300/s`.
 * `formatFaultLabel` has the details.
 */
export function formatFaultName(description: string): string {
  const text = description.replace(/ \[.*\]$/, "");
  const [, kind = "", target = ""] = /^(\S+) (.*?)(?:: .*| for \S+)?$/.exec(text) ?? [];
  if (kind === "load")
    return `Load ${target.includes(" over ") ? "ramps to " : ""}${/ to (\S+)/.exec(target)?.[1] ?? "change"}`;
  // A table without a default route rejects the requests that it does not list.
  const [, routes, fallback] = /^reconfigure \S+: routes (.+?)(; \* → .*)?$/.exec(text) ?? [];
  if (routes !== undefined)
    return fallback !== undefined || routes.startsWith("*") ? routes : `Only ${routes}`;
  if (Object.hasOwn(FAULT_NAMES, kind))
    return FAULT_NAMES[kind]!.replace("$", () => target.replaceAll(" ", ", "));
  const label = formatFaultLabel(text);
  if (kind === "operation") return label.slice("operation ".length);
  // The label of an admin command starts with a node's name, which keeps its case.
  return kind === "admin" ? label : capitalize(label);
}

/** Follows the description of the end of a fault's `for` if a repair or a crash ended that fault earlier. */
export const ALREADY_ENDED = " [already ended]";

/** Returns whether an annotation of a run records the start or the actual end of a fault. */
export function isFaultChange({ kind, text }: { readonly kind: string; readonly text: string }): boolean {
  return kind === "fault" || (kind === "fault-end" && !text.endsWith(ALREADY_ENDED));
}

/** Formats the end of a fault, such as `partition n1 | n2 ends after 1200ms`. */
function formatFaultEnd(ended: string, after: string): string {
  const isPlain = !Object.hasOwn(FORMATTERS, ended.split(" ", 1)[0]!);
  return isPlain ? `${ended} ends after ${after}` : `end of ${ended} after ${after}`;
}

/** Drops the redundant node list of a single-node service: `pause store [store1]` becomes `pause store`. */
function withoutRedundantNode(text: string): string {
  const [, before, service] = /^(.*) \[(\S*\D)1\]$/.exec(text) ?? [];
  return before?.split(" ").includes(service!) === true ? before : text;
}

/**
 * Formats the durations in a text: `500ms` becomes `500 ms`, and `1500ms` becomes `1.5 s`. Does not match inside names.
 */
function withUnits(text: string): string {
  return text.replace(
    /(^|[\s+-])(\d+(?:\.\d+)?)(us|ms|s|min|h)(?=[\s,]|$)/g,
    (_, before: string, count: string, unit: string) =>
      unit === "ms" && Number(count) >= 1000
        ? `${before}${Math.round(Number(count) * 1e3) / 1e6} s`
        : `${before}${count} ${unit}`,
  );
}

/** Describes in one sentence how a node's connection to a peer ended. `reason` is the engine's disconnect reason. */
export function formatDisconnect(node: string, peer: string, reason: string): string {
  if (reason === "refused") return `${node}: ${peer} refuses the connection`;
  if (reason === "silent") return `${node} closes its connection to ${peer}, which is not responding`;
  if (reason === "idle") return `${node} closes its idle connection to ${peer}`;
  return `${node}: the connection to ${peer} is closed`;
}

/** Converts the first character to uppercase. */
export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
