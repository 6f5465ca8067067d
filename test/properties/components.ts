import type { ZodObject } from "zod";
import { formatInputError } from "../../src/base/index.ts";
import type { ProgramEntry } from "../../src/runtime/index.ts";
import { parseScenario, type JsonSchema, type Scenario } from "../../src/scenario/index.ts";
import { programs } from "../../src/scenario/programs.ts";
import { nameable } from "../../src/scenario/schema/scenario-schema.ts";
import { format, formsOf, valuesWith, type Data } from "./draw-value.ts";

/**
 * A registered program, with properties derived from its schema, so that tests in this folder need no list of programs.
 */
export interface Component extends ProgramEntry {
  readonly name: string;
  /** Schemas of its options, by key. */
  readonly fields: Readonly<Record<string, JsonSchema>>;
  readonly servesClients: boolean;
  /**
   * Returns the minimal options that make the program call `system`. Undefined if the program cannot call other
   * systems.
   */
  readonly calling: ((system: string) => Data) | undefined;
}

const systemForms = formsOf(format.properties!["services"]!.additionalProperties as JsonSchema);

/** Schemas of the keys that every system has, such as `disk` and `clocks`. */
export const systemFields = systemForms.find(({ properties }) => "options" in properties!)!.properties!;

export const components: readonly Component[] = nameable(programs).map(([name, entry]) => {
  const form = systemForms.find(({ properties }) => properties!["program"]!.const === name)!.properties!;
  const fields =
    entry.isFlat === true
      ? Object.fromEntries(Object.entries(form).filter(([key]) => key in (entry.options as ZodObject).shape))
      : form["options"]!.properties!;
  const calling = (system: string): Data =>
    valuesWith({ properties: fields }, system).find((options) => {
      const parsed = entry.options.safeParse(options);
      return parsed.success && entry.calls(parsed.data).some((call) => call.system === system);
    }) as Data;
  const isCaller = calling("callee") !== undefined;
  return {
    ...entry,
    name,
    fields,
    servesClients: "Response" in entry.program.messages,
    calling: isCaller ? calling : undefined,
  };
});

/** Programs that store data and serve clients. */
export const stores = components.filter(
  ({ program, servesClients }) => servesClients && program.store?.contents !== undefined,
);

/** Programs that serve clients and can call another system. */
export const callers = components.filter(
  ({ calling, servesClients }) => servesClients && calling !== undefined,
);

/** Returns false if `caller` declares that it works only with other programs, as a stream does with its consumers. */
export function canCall({ calls, options, calling }: Component, callee: Component): boolean {
  return calls(options.parse(calling!("callee"))).every(
    (call) => call.accepts?.(callee.program) ?? callee.servesClients,
  );
}

/** Returns a program that can connect two programs that cannot be connected directly. */
export function adapterBetween(caller: Component, callee: Component): Component {
  return callers.find((adapter) => canCall(caller, adapter) && canCall(adapter, callee))!;
}

/**
 * Returns a `services` map in which each component of `chain` calls the next, extending the chain until it ends in a
 * store. The systems are named s0, s1 and so on, so their nodes are s01, s02, s11 and so on.
 */
export function servicesOf(chain: readonly Component[], firstOptions: Data = {}): Record<string, Data> {
  const last = chain.at(-1)!;
  if (callers.includes(last) && !stores.includes(last)) {
    const store = stores.find(({ name }) => name === "single-node")!;
    return servicesOf([...chain, canCall(last, store) ? store : adapterBetween(last, store)], firstOptions);
  }
  return Object.fromEntries(
    chain.map((component, index) => [
      `s${index}`,
      systemOf(component, {
        ...(index + 1 < chain.length ? component.calling!(`s${index + 1}`) : {}),
        ...(index === 0 ? firstOptions : {}),
      }),
    ]),
  );
}

/** Returns an entry of `services`. `nodes` overrides the program's default node count. */
export function systemOf({ name, isFlat }: Component, options: Data = {}, nodes?: number): Data {
  const count = nodes === undefined ? {} : { [isFlat === true ? "replicas" : "nodes"]: nodes };
  return { program: name, ...count, ...(isFlat === true ? options : { options }) };
}

/** Returns the scenario, or undefined if the parser rejects it. */
export function tryParse(data: Data): Scenario | undefined {
  const parsed = parseScenario("", "generated.yaml", { data });
  return parsed.ok ? parsed.value : undefined;
}

/** Returns the scenario, or throws the parser's errors. */
export function parse(data: Data): Scenario {
  const parsed = parseScenario(JSON.stringify(data), "generated.yaml", { data });
  if (!parsed.ok) throw new Error(parsed.error.map(formatInputError).join("\n"));
  return parsed.value;
}
