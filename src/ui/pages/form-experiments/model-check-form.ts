import { ok, type Result } from "../../../base/index.ts";
import { MAX_MODEL_STATES, type SweepSource } from "../../../experiments/index.ts";
import type { SweepScenario } from "../../views/experiments/use-sweep-scenario.ts";
import { type Field, type Values } from "./fields.ts";
import { commandLine } from "../../views/experiments/command-line.ts";

/** Exploring this many states takes well under a minute, and fits in the memory of a browser tab. */
const DEFAULT_MAX_STATES = 2_000_000;

const PREFIX = "modelCheck.";
const CONDITION_KINDS = new Set(["always", "sometimes", "eventually"]);

const OPERATIONS = [
  ["[]", "None"],
  ["[{write: [x, 1]}]", "One write"],
  ["[{write: [x, 1]}, {read: x}]", "A write and a read"],
  ["[{write: [x, 1]}, {write: [x, 2]}]", "Two writes"],
] as const;

const NETWORK_MODELS = [
  ["late", "Reordering, skip ignored messages"],
  ["once", "Reordering"],
  ["lossy", "Reordering and loss"],
  ["set", "Unlimited redelivery, as in TLA+"],
] as const;

/** Returns the form. A field that overrides a key of the scenario's `modelCheck` section has its path as `alias`. */
export function modelCheckFields({
  modelBounds,
}: Pick<SweepScenario, "modelBounds">): Result<readonly Field[], string> {
  if (!modelBounds.ok) return modelBounds;
  const { declared, servesClients } = modelBounds.value;
  const setting = (name: string, label: string, rest: Partial<Field>): Field => ({
    name,
    label,
    alias: PREFIX + name,
    ...rest,
  });
  const bound = (
    name: "maxCrashes" | "maxDuplicates" | "maxTimeouts" | "maxTerms" | "maxEntries",
    label: string,
    fallback: string,
    rest: Partial<Field> = {},
  ): Field =>
    setting(name, label, { placeholder: String(declared?.[name] ?? fallback), range: [0, 100], ...rest });
  const condition = (kind: "always" | "sometimes" | "eventually", label: string, example: string): Field =>
    setting(kind, label, {
      placeholder: declared?.[kind].join("; ") ?? "",
      hint: `Conditions separated by semicolons, such as ${example}.`,
      isAdvanced: true,
    });
  const inherited = ["", declared === undefined ? "Default" : "As in the scenario"] as const;
  return ok<readonly Field[]>([
    bound("maxCrashes", "Max crashes", "0"),
    // Most protocols have infinitely many states without this bound.
    bound("maxTimeouts", "Max timeouts", "Unlimited", declared === undefined ? { initial: "1" } : {}),
    bound("maxDuplicates", "Max duplicates", "0"),
    bound("maxTerms", "Max terms", "Unlimited"),
    ...(servesClients
      ? [
          setting(
            "operations",
            "Client operations",
            declared === undefined
              ? { initial: OPERATIONS[1][0], choices: OPERATIONS }
              : { choices: [inherited, ...OPERATIONS] },
          ),
        ]
      : []),
    setting("messages", "Network model", { choices: [inherited, ...NETWORK_MODELS] }),
    bound("maxEntries", "Max log entries", "Unlimited", { isAdvanced: true }),
    {
      name: "maxStates",
      label: "Max states",
      initial: String(DEFAULT_MAX_STATES),
      range: [1, MAX_MODEL_STATES],
      isRequired: true,
      isAdvanced: true,
    },
    setting("symmetry", "Symmetry reduction", {
      choices: [inherited, ["true", "On"], ["false", "Off"]],
      isAdvanced: true,
    }),
    condition("always", "Always (invariants)", "leader <= 1"),
    condition("sometimes", "Sometimes (reachability)", "leader == 1"),
    condition("eventually", "Eventually (liveness)", "leader == 1"),
    {
      name: "task",
      label: "Task",
      initial: "check",
      choices: [
        ["check", "Check the properties"],
        ["count", "Count the interleavings"],
      ],
      isAdvanced: true,
    },
  ]);
}

/** Applies the form to a scenario. An empty field keeps the scenario's value. */
export function withBounds(source: SweepSource, fields: readonly Field[], values: Values): SweepSource {
  const overrides = fields.flatMap(({ name, alias }): [string, string][] => {
    const text = values[name]!.trim();
    if (alias === undefined || text === "") return [];
    if (!CONDITION_KINDS.has(name)) return [[alias, text]];
    const conditions = text.split(";").map((part) => part.trim());
    return [[alias, JSON.stringify(conditions.filter(Boolean))]];
  });
  const others = source.set.filter(([path]) => overrides.every(([overridden]) => overridden !== path));
  return { ...source, set: [...others, ...overrides] };
}

export function modelCheckCommand(source: SweepSource, fields: readonly Field[], values: Values): string {
  return commandLine("model-check", withBounds(source, fields, values), [
    values["task"] === "count" ? ["--count-interleavings"] : ["--max-states", values["maxStates"]!.trim()],
  ]);
}
