/** The public interface for writing a program, and its translation to the engine's `Program`. */
import * as z from "zod";
import { isLeadingRole } from "../base/index.ts";
import type { Distribution } from "../kernel/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  distribution,
  duration,
  probability,
  wholeNumber,
  type Context,
  type DiskCapability,
  type DisplayCapability,
  type Durable,
  type Invariant,
  type Message,
  type MetricsCapability,
  type NetworkCapability,
  type NodeId,
  type Program,
  type ReplicationCapability,
  type Role,
  type StoreCapability,
} from "../runtime/index.ts";
import { isClauseKeyword, toCustomProgram, type CustomProgram } from "../scenario/index.ts";
import { attributeErrors } from "./errors.ts";
import { invalid, parseOptions } from "./options.ts";

/** An option that scenarios can set under `options`. Without a `default`, it is required. */
export type OptionDefinition = { readonly description?: string } & (
  | { readonly type: "duration" | "distribution" | "string"; readonly default?: string }
  | { readonly type: "probability"; readonly default?: number | string }
  | { readonly type: "integer"; readonly default?: number; readonly min?: number; readonly max?: number }
  | { readonly type: "number"; readonly default?: number }
  | { readonly type: "boolean"; readonly default?: boolean }
);

/** What handlers receive for each type of option. Durations are in microseconds. */
export interface OptionTypes {
  duration: number;
  distribution: Distribution;
  string: string;
  probability: number;
  integer: number;
  number: number;
  boolean: boolean;
}

export type OptionValues<O extends Record<string, OptionDefinition>> = {
  readonly [Name in keyof O]: OptionTypes[O[Name]["type"]];
};

/** A safety property. It is checked after every event, on the node that handled the event. */
export interface InvariantDefinition<S> {
  /** Scenarios refer to it as `PROGRAM/NAME`. */
  readonly name: string;
  readonly description: string;
  /**
   * Returns a description of the violation, or undefined if the property holds.
   *
   * @param ghost - Plain data that all nodes share and that survives crashes, for properties that span nodes. Initially `{}`.
   */
  check(state: S, ghost: Record<string, unknown>, node: string): string | undefined;
}

/** A metric that scenarios, claims and experiments can use by its name, like a built-in one. */
export interface MetricDefinition<S> {
  /** Lowercase letters, digits and hyphens. No other metric may have this name. */
  readonly name: string;
  readonly description: string;
  /**
   * - `counter`: the increase of `value`, summed over the nodes. The run fails unless `value` starts at 0, also
   *   after a crash, and never decreases.
   * - `max`: the greatest `value` at any one node. It is read after every event.
   */
  readonly kind: "counter" | "max";
  /** Set if `value` returns microseconds. The metric is then in milliseconds. */
  readonly unit?: "ms";
  /** Returns a finite number that is not negative. Must not modify the state. */
  value(state: S): number;
}

/**
 * A state machine that runs on each node. Handlers update `state` in place and act only through `ctx`. State and messages must be
 * plain data, and a message must not be modified after it is sent.
 */
export interface ProgramDefinition<S, M extends Message, O extends Record<string, OptionDefinition>>
  extends
    Pick<DiskCapability<S, unknown>, "onDisk">,
    Pick<NetworkCapability<S, M>, "onDisconnect">,
    Pick<ReplicationCapability<S, unknown>, "roles" | "roleOf">,
    Pick<DisplayCapability<S, M>, "notes">,
    Pick<StoreCapability<S, unknown>, "contents"> {
  /** The value of `program:` in a scenario. Lowercase letters, digits and hyphens. */
  readonly name: string;
  readonly options?: O;
  /** The `kind` of every message that it sends. Include `Request` and `Response` to serve clients. */
  readonly messages: readonly string[];
  /** The name of every timer that it sets. */
  readonly timers?: readonly string[];
  /** Returns the initial state. */
  init(options: OptionValues<O>, ctx: Context): S;
  onMessage(state: S, from: NodeId, message: M, ctx: Context): void;
  /** Required if there are `timers`. */
  onTimer?(state: S, name: string, ctx: Context, key: number): void;
  /** Returns the state after a crash, given what was synced to disk. Default: calls `init`. */
  onRestart?(durable: Durable, ctx: Context, options: OptionValues<O>): S;
  readonly invariants?: readonly InvariantDefinition<S>[];
  readonly metrics?: readonly MetricDefinition<S>[];
}

const nameSchema = z.string().regex(/^[a-z][a-z\d-]*$/, "expected lowercase letters, digits and hyphens");
const handler = z.custom((value) => typeof value === "function", "expected a function");
const names = z.array(z.string().min(1));

const OPTION_SCHEMAS: Readonly<Record<Exclude<keyof OptionTypes, "integer">, z.ZodType>> = {
  duration,
  distribution,
  probability,
  string: z.string(),
  number: z.number(),
  boolean: z.boolean(),
};

const optionBase = { description: z.string().optional(), default: z.unknown().optional() };
const definitionShape = {
  name: nameSchema,
  options: z
    .record(
      z.string(),
      z.discriminatedUnion(
        "type",
        [
          z.strictObject({ ...optionBase, type: z.literal(Object.keys(OPTION_SCHEMAS)) }),
          z.strictObject({
            ...optionBase,
            type: z.literal("integer"),
            min: z.int().optional(),
            max: z.int().optional(),
          }),
        ],
        { error: `expected a type: ${Object.keys(OPTION_SCHEMAS).join(", ")} or integer` },
      ),
    )
    .optional(),
  messages: names,
  timers: names.optional(),
  roles: names.optional(),
  notes: names.optional(),
  init: handler,
  onMessage: handler,
  onTimer: handler.optional(),
  onRestart: handler.optional(),
  onDisk: handler.optional(),
  onDisconnect: handler.optional(),
  roleOf: handler.optional(),
  contents: handler.optional(),
  invariants: z
    .array(z.strictObject({ name: nameSchema, description: z.string(), check: handler }))
    .optional(),
  metrics: z
    .array(
      z.strictObject({
        name: nameSchema.refine(
          (name) => !isClauseKeyword(name),
          "this word is reserved for the clauses of a metric",
        ),
        description: z.string(),
        kind: z.enum(["counter", "max"]),
        unit: z.literal("ms").optional(),
        value: handler,
      }),
    )
    .refine(
      (all) => new Set(all.map(({ name }) => name)).size === all.length,
      "two metrics have the same name",
    )
    .optional(),
};

/**
 * Defines a program that scenarios can run. Pass it in the `programs` option, or export it from a `--plugin` file.
 *
 * @throws InvalidInputError if the definition is incomplete or has an unknown member.
 */
export function defineProgram<
  S,
  M extends Message = Message,
  O extends Record<string, OptionDefinition> = Record<string, never>,
>(definition: ProgramDefinition<S, M, O>): CustomProgram {
  parseOptions(definitionShape, definition, { argument: "definition", member: "member" });
  const { options, messages, timers = [], invariants = [], metrics = [], ...handlers } = definition;
  if (timers.length > 0 && handlers.onTimer === undefined)
    throw invalid("onTimer", "a program with timers requires this handler");
  if ((handlers.roles === undefined) !== (handlers.roleOf === undefined))
    throw invalid("roles", "roles and roleOf must be defined together");
  // Require `contents` from a program that serves clients. Without it, the engine would not recognize the program as a
  // store, and would silently skip the consistency checks.
  if (messages.includes("Response") && handlers.contents === undefined)
    throw invalid(
      "contents",
      "a program that serves clients requires this function, which returns its keys and values",
    );
  const { name, roles, notes = [] } = handlers;
  const { init, onMessage, onTimer, onRestart, onDisk, onDisconnect, roleOf, contents } = synchronous(
    name,
    handlers,
  );
  const program: Program<S, M, OptionValues<O>> = {
    name,
    messages: Object.fromEntries(
      messages.map((kind) => [kind, CLIENT_MESSAGES[kind] ?? { family: "other" }]),
    ),
    timers,
    init,
    onMessage,
    onTimer: onTimer ?? (() => undefined),
    onRestart: onRestart ?? ((_durable, ctx, values) => init(values, ctx)),
    display: { describe: (state) => ({ ...roleOf?.(state), rows: [] }), notes },
    safety: { invariants: invariants.map((invariant) => toInvariant(name, invariant)) },
    ...(onDisk && { disk: { onDisk } }),
    ...(onDisconnect && { network: { onDisconnect } }),
    ...(metrics.length > 0 && { metrics: toMeasures(name, metrics) }),
    ...(contents && { store: { contents } }),
    ...(roles && roleOf && { replication: { roles, roleOf } }),
  };
  const shape = Object.entries(options ?? {}).map(
    ([key, option]) => [key, toOptionSchema(key, option)] as const,
  );
  const schema = z.strictObject(Object.fromEntries(shape)) as z.ZodType as z.ZodType<OptionValues<O>>;
  const declared = metrics.map((metric) => ({ ...metric, measure: measureOf(name, metric) }));
  return toCustomProgram(
    createProgramEntry({
      program: withRoleNotes(withMetricChecks(program, metrics)),
      options: schema,
      metrics: declared,
    }),
  );
}

/** Qualifies the name of a measure, because the engine interprets names such as `hits` and `queue-length`. */
function measureOf(program: string, { name }: { readonly name: string }): string {
  return `${program}/${name}`;
}

function toMeasures<S>(program: string, metrics: readonly MetricDefinition<S>[]): MetricsCapability<S> {
  return {
    measures: Object.fromEntries(
      metrics.map((metric) => [
        measureOf(program, metric),
        // Without `canChange`, the measure would mark the program as a service (see `hasServices`).
        {
          kind: metric.kind === "max" ? "gauge" : "counter",
          description: metric.description,
          canChange: () => true,
        },
      ]),
    ),
    measure: (state) => metrics.map((metric) => metric.value(state)),
  };
}

/**
 * Wraps a program so that its metrics are validated after every handler. The engine adds up a counter's values from
 * successive processes, so a counter that starts above 0 or decreases would silently give a wrong total.
 */
function withMetricChecks<S, M extends Message, O>(
  program: Program<S, M, O>,
  metrics: readonly MetricDefinition<S>[],
): Program<S, M, O> {
  if (metrics.length === 0) return program;
  const read = attributeErrors(
    program.name,
    (state: S, ctx: Context, previous?: readonly number[] | "start") =>
      metrics.map((metric, index) => {
        const fail = (problem: string, options?: ErrorOptions): Error =>
          new Error(
            `the metric "${metric.name}" of the program "${program.name}" on ${ctx.nameOf(ctx.self)} ${problem}`,
            options,
          );
        let value: number;
        try {
          value = metric.value(state);
        } catch (cause) {
          throw fail(`threw ${String(cause)}`, { cause });
        }
        if (!Number.isFinite(value) || value < 0)
          throw fail(`must return a finite number that is not negative, not ${String(value)}`);
        if (metric.kind !== "counter" || previous === undefined) return value;
        if (previous === "start" && value !== 0)
          throw fail(
            `starts at ${value}, but a counter must start at 0, also after a restart; Lightcone adds the counts from before a crash`,
          );
        if (previous !== "start" && value < previous[index]!)
          throw fail(
            `decreased from ${previous[index]} to ${value}, but a counter must never decrease; for a gauge, use the kind "max"`,
          );
        return value;
      }),
  );
  return interceptHandlers(program, {
    onStart: (state, ctx) => void read(state, ctx, "start"),
    around(state, ctx, handle) {
      const previous = read(state, ctx);
      handle();
      read(state, ctx, previous);
    },
  });
}

/**
 * Wraps each handler so that it throws if it returns a promise. The rest of an `async` handler would run after the
 * simulation, which would then pass its checks without having executed that code.
 */
function synchronous<T extends object>(program: string, handlers: T): T {
  const wrap = (name: string, handle: (...args: unknown[]) => unknown) =>
    attributeErrors(program, (...args: unknown[]): unknown => {
      const result = handle.apply(handlers, args);
      if (!(result instanceof Promise)) return result;
      result.catch(() => undefined);
      throw new TypeError(
        `${name} returned a promise, but handlers must be synchronous; to wait, use ctx.setTimer`,
      );
    });
  return Object.fromEntries(
    Object.entries(handlers).map(([name, value]: [string, unknown]) => [
      name,
      typeof value === "function" ? wrap(name, value as () => unknown) : value,
    ]),
  ) as T;
}

/**
 * Wraps a program so that every change in the result of `roleOf` is recorded as an annotation. Election metrics and
 * claims such as `leaders()` are computed from these annotations.
 */
function withRoleNotes<S, M extends Message, O>(program: Program<S, M, O>): Program<S, M, O> {
  const { replication: { roleOf } = {}, display } = program;
  if (roleOf === undefined) return program;
  const record = (state: S, ctx: Context, previous?: Role): void => {
    const { role, term } = roleOf(state);
    if (role === previous?.role && term === previous.term) return;
    ctx.annotate("role", role, term);
    if (isLeadingRole(role)) ctx.annotate("elected", `elected in term ${term}`, term);
  };
  return interceptHandlers(
    { ...program, display: { ...display, notes: [...(display.notes ?? []), "role", "elected"] } },
    {
      onStart: record,
      around(state, ctx, handle) {
        // Copy `role` and `term` before running the handler. `roleOf` may return an object that is part of the state,
        // which the handler modifies in place.
        const { role, term } = roleOf(state);
        handle();
        record(state, ctx, { role, term });
      },
    },
  );
}

interface Interceptor<S> {
  /** Receives the state that `init` or `onRestart` returned. */
  readonly onStart: (state: S, ctx: Context) => void;
  /** Replaces each of the other handlers, and must call `handle` to run it. */
  readonly around: (state: S, ctx: Context, handle: () => void) => void;
}

function interceptHandlers<S, M extends Message, O>(
  program: Program<S, M, O>,
  { onStart, around }: Interceptor<S>,
): Program<S, M, O> {
  const { disk: { onDisk } = {}, network: { onDisconnect } = {} } = program;
  const started = (state: S, ctx: Context): S => {
    onStart(state, ctx);
    return state;
  };
  return {
    ...program,
    init: (options, ctx) => started(program.init(options, ctx), ctx),
    onRestart: (durable, ctx, options) => started(program.onRestart(durable, ctx, options), ctx),
    onMessage: (state, from, message, ctx) =>
      around(state, ctx, () => program.onMessage(state, from, message, ctx)),
    onTimer: (state, name, ctx, key) => around(state, ctx, () => program.onTimer(state, name, ctx, key)),
    ...(onDisk && {
      disk: { onDisk: (state, token, ctx) => around(state, ctx, () => onDisk(state, token, ctx)) },
    }),
    ...(onDisconnect && {
      network: {
        onDisconnect: (state, peer, reason, ctx) =>
          around(state, ctx, () => onDisconnect(state, peer, reason, ctx)),
      },
    }),
  };
}

function toInvariant<S>(
  program: string,
  invariant: InvariantDefinition<S>,
): Invariant<S, Record<string, unknown>> {
  return {
    name: invariant.name,
    description: invariant.description,
    source: "",
    ghost: () => ({}),
    check: attributeErrors(program, (ghost, state, node, nameOf) => {
      const violation: unknown = invariant.check(state, ghost, nameOf(node));
      if (violation === undefined || typeof violation === "string") return violation;
      throw new TypeError(
        `the invariant "${invariant.name}" must return a string or undefined, not a value of type ${typeof violation}`,
      );
    }),
  };
}

function toOptionSchema(name: string, option: OptionDefinition): z.ZodType {
  const base: z.ZodType =
    option.type === "integer" ? wholeNumber(option.min ?? 0, option.max) : OPTION_SCHEMAS[option.type];
  const issue = option.default === undefined ? undefined : base.safeParse(option.default).error?.issues[0];
  if (issue !== undefined) throw invalid(`options.${name}.default`, issue.message);
  const schema = option.default === undefined ? base : base.prefault(option.default);
  return option.description === undefined ? schema : schema.describe(option.description);
}
