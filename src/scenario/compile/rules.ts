/** Gives each entry of `controllers` its node, and parses the conditions of controllers. See docs/controllers.md. */
import { withoutKeys } from "../../base/index.ts";
import { RULE_PROGRAM } from "../../controllers/index.ts";
import type { Condition, Signal } from "../../runtime/index.ts";
import { parseMetricCall } from "../claims/claim.ts";
import { claimFunctions } from "../claims/functions.ts";
import { parseError, parseExpression, type NameScope } from "../expressions/parse-expression.ts";
import { knownMetric } from "../metrics/metric-names.ts";
import { parseMetric, type MetricNames } from "../metrics/metric-request.ts";
import { diagnosticInText, type Diagnostic } from "../parse/diagnostic.ts";
import type { Nodes, Sections } from "../parse/parsed-sections.ts";
import type { Path } from "../parse/source-location.ts";
import { programs } from "../programs.ts";
import { controllerOf, type ClusterSettings, type System } from "../topology/systems.ts";
import { allFaultsOf, toFault } from "./fault-plan.ts";

export function expandRules(sections: Sections): {
  readonly values: Sections;
  readonly problems: readonly Diagnostic[];
} {
  const { controllers, services, cluster } = sections;
  if (controllers === undefined) return { values: sections, problems: [] };
  const problems: Diagnostic[] = [];
  const report = (path: Path, problem: string): void =>
    void problems.push({ path: ["controllers", ...path], atKey: true, problem });
  if (cluster !== undefined) report([], "`controllers` requires `services` instead of `cluster`");
  if (services === undefined) return { values: withoutKeys(sections, ["controllers"]), problems };
  const systems: Record<string, ClusterSettings> = { ...services };
  const { disk } = Object.values(services)[0]!;
  for (const [name, options] of Object.entries(controllers))
    if (Object.hasOwn(services, name)) report([name], `"${name}" is already the name of a system`);
    else systems[name] = { ...SINGLE_NODE, program: RULE_PROGRAM, disk, options };
  return { values: { ...sections, services: systems }, problems };
}

/** The settings of a controller's system, apart from its program, disk and options. */
export const SINGLE_NODE = { nodes: 1, nodeOptions: {}, initiallyDown: 0, clocks: {}, cpuPerEvent: 0 };

export const UNMEASURED_CPU =
  "cpu-utilization does not measure `cpuPerEvent`; move that time to `serviceTime`, or use another metric";

export function hasEventCost({ cpuPerEvent }: Pick<ClusterSettings, "cpuPerEvent">): boolean {
  return (typeof cpuPerEvent === "number" ? [cpuPerEvent] : Object.values(cpuPerEvent)).some((us) => us > 0);
}

/** Adds the parsed conditions, and the actions of rules, to the options of the controllers' nodes. Returns the errors. */
export function linkControllers(
  sections: Sections,
  nodes: Nodes,
  names: MetricNames,
  options: unknown[],
): Diagnostic[] {
  const { controllers = {} } = sections;
  const problems: Diagnostic[] = [];
  const extend = (system: string, keys: (before: { readonly conditions?: object }) => object): void => {
    const id = nodes.replicas.indexOf(`${system}1`);
    if (id >= 0) options[id] = { ...(options[id] as object), ...keys(options[id] ?? {}) };
  };
  const link = (system: string, text: string | undefined, path: Path): void => {
    if (text === undefined || !nodes.areReplicasKnown || !nodes.areClientsKnown) return;
    const parsed = parseExpression(text, conditionScope(names, nodes));
    if (!parsed.ok) problems.push(diagnosticInText(path, parsed.error));
    else
      extend(system, ({ conditions }) => ({
        conditions: { ...conditions, [text]: parsed.value satisfies Condition },
      }));
  };
  for (const [name, rule] of Object.entries(controllers)) {
    link(name, rule.when, ["controllers", name, "when"]);
    extend(name, () => ({ steps: rule.do.map((step) => ("wait" in step ? step.wait : toFault(step))) }));
  }
  for (const { fault, path } of allFaultsOf(sections))
    if ("deploy" in fault)
      link(controllerOf(fault.deploy), fault.canary?.rollbackIf, [...path, "canary", "rollbackIf"]);
  return problems;
}

function conditionScope(names: MetricNames, { systems }: Nodes): NameScope<Signal> {
  const observable = Object.values(programs).find(({ observes }) => observes !== undefined)!.observes!;
  return {
    noun: "condition",
    result: "boolean",
    examples: ["metric(availability) < 50%", "metric(server-error-rate of shop.v2) > 2%", "up(db) == 0"],
    valuesOf: () => [],
    resolveCall(token) {
      const text = token.argumentText.trim();
      const at = { offset: token.argumentOffset };
      if (token.name === "up") {
        const prefix = "server-requests of ";
        const request = parseMetric(prefix + text, names);
        if (request.ok && Object.keys(request.value).length === 2)
          return { type: "number", target: { ...request.value, name: "up", text: token.text } };
        throw parseError(
          `up requires a system or its replicas, but found "${text}"`,
          at,
          [...names.members!.keys()],
          text,
        );
      }
      if (token.name !== "metric")
        throw parseError(`unknown function "${token.name}"`, token, ["metric", "up"], token.name);
      const { name, of, endpoint, edge, ...others } = parseMetricCall(token, names).metric!;
      const { side, scope } = knownMetric(name)!;
      if (!observable.includes(name))
        throw parseError(`a controller cannot observe ${name}`, at, observable, name);
      if (Object.keys(others).length > 0 || (endpoint !== undefined && side !== "server"))
        throw parseError(
          "a condition covers the latest window, and takes only `of`, `edge`, and `endpoint` for servers",
          at,
          [],
        );
      const hasSlots = ({ program, replicas }: System): boolean =>
        program.metrics?.measures["available-slot-time"] !== undefined &&
        replicas.some((one) => of?.includes(one) !== false);
      if (name.endsWith("utilization") && !systems.some(hasSlots))
        throw parseError(`${name} is measured at services, but none of these nodes runs one`, at, []);
      if (name === "cpu-utilization" && systems.some((one) => hasSlots(one) && hasEventCost(one.settings)))
        throw parseError(UNMEASURED_CPU, at, ["utilization", "server-request-rate", "queue-length max"]);
      const target = {
        name,
        text,
        of: of ?? (scope && names[scope]),
        endpoint,
        edge,
        isServer: side === "server",
      };
      return { type: claimFunctions["metric"]!.typeOf([name]), target };
    },
  };
}
