/**
 * Finds the settings, such as a timeout or a `maxInFlight` limit, that a scenario configures but that a run never
 * triggered. Another seed or load may trigger them.
 */
import { transportSupport } from "../programs.ts";
import { isRecord, reachable, valuesOf } from "../../base/index.ts";
import {
  untriggeredOptions,
  type Cluster,
  type Fault,
  type Ineffective,
  type Node,
  type Saturation,
} from "../../runtime/index.ts";
import { planOf } from "../compile/plan.ts";
import { formatPath, valueAtPath, type Path } from "../parse/source-location.ts";
import type { Scenario } from "../scenario.ts";
import { commonToShards, controllerOf, tokenReceivers, type System } from "../topology/systems.ts";
import { isNeutral, linksOf, optionPath, optionsReadByControllers } from "./ineffective-settings.ts";
import { isService, isSystem, settingsOf, Topology, type Owner } from "./topology.ts";
import { findPreset, override, policyPresets } from "../../rpc/index.ts";

/**
 * A concurrency limit counts as saturated if, over the whole run, it delayed or rejected at least this many requests
 * and at least `MIN_HELD_BACK_FRACTION` of all requests.
 */
const MIN_HELD_BACK = 10;
const MIN_HELD_BACK_FRACTION = 0.1;

export interface UntriggeredSetting {
  /** The setting's path in the scenario, such as `services.api.maxInFlight`. */
  readonly setting: string;
  /** The observation, such as "no request rejected". */
  readonly evidence: string;
}

/**
 * Returns the settings that never came into play on any of their nodes during a run, such as a timeout that never
 * expired. If a setting such as `policy.retry` is returned, the settings nested in it are not listed separately.
 *
 * @param warnings - The scenario's static warnings. Settings that they name are skipped.
 */
export function untriggeredSettings(
  scenario: Scenario,
  cluster: Cluster,
  warnings: readonly string[],
): UntriggeredSetting[] {
  const topology = new Topology(scenario);
  const byNode = new Map<string, Ineffective>();
  const optionsByNode = new Map<string, unknown>();
  for (const node of cluster.nodes) {
    const findings = findingsOf(node, cluster);
    if (findings !== undefined) byNode.set(node.name, findings);
    if (findings !== undefined || !node.isReplica) optionsByNode.set(node.name, node.spec.options);
  }
  for (const group of topology.groups) {
    const session = whyTokensUnused(topology.systemNamed(group.calls), topology);
    const until = (settingsOf(group).until ?? 0) > scenario.untilUs && "the run ended first";
    for (const name of group.clients) byNode.set(name, { ...byNode.get(name), session, until });
  }
  for (const name of callersOfExpiredDeadlines(topology, byNode).flatMap(namesOf)) {
    const findings = byNode.get(name);
    if (findings !== undefined) byNode.set(name, withoutPropagated(findings));
  }
  for (const [{ replicas }, limit] of saturatedLimits(topology, cluster)) {
    const running = replicas.filter((name) => byNode.get(name) !== undefined);
    const evidence = running.map((name) => byNode.get(name)!["lastSlot"]);
    if (!evidence.every((one) => typeof one === "string")) continue;
    const slots = `${evidence[0]} while \`${formatPath(limit)}\` held requests back`;
    for (const name of running) byNode.set(name, { ...byNode.get(name), concurrency: slots });
  }
  for (const system of topology.systems.filter(isService))
    for (const option of optionsReadByControllers(system, topology))
      for (const name of system.replicas.filter((one) => byNode.has(one)))
        byNode.set(name, { ...byNode.get(name), [option]: false });
  const untriggeredOnAll = (names: readonly string[], parent: Path): UntriggeredSetting[] => {
    const written = valueAtPath(scenario.written, parent);
    const findings = names.flatMap((name) => {
      const own = byNode.get(name);
      return own === undefined ? [] : [withPresets(own, written, optionsByNode.get(name))];
    });
    return Object.entries(findings[0] ?? {}).flatMap(([option, evidence]) => {
      const path = optionPath(parent, option);
      return evidence !== false &&
        findings.every((one) => one[option] === evidence) &&
        !isNeutral(option, scenario.written, path)
        ? [{ setting: formatPath(path), evidence }]
        : [];
    });
  };
  const perNodeSettings = (owner: Owner, key: string, byName: object): UntriggeredSetting[] =>
    Object.keys(byName).flatMap((name) => untriggeredOnAll([name], [...owner.path, key, name]));
  const replicaSetSettings = ({ name, path, settings: { replicaSet } }: System): UntriggeredSetting[] =>
    replicaSet === undefined
      ? []
      : [
          ...untriggeredOnAll(topology.systemNamed(controllerOf(name!)).replicas, path),
          ...Object.keys(replicaSet.versions).flatMap((version) =>
            untriggeredOnAll(
              replicaSet.names.filter((_, at) => replicaSet.slots[at]!.version === version),
              [...path, "versions", version],
            ),
          ),
        ];
  const started = new Set(
    planOf(scenario, cluster.kernel.seed).entries.flatMap(({ atUs, entry }) =>
      atUs <= cluster.spec.untilUs ? entry : [],
    ),
  );
  const settings = [
    ...commonToShards(topology.systems, (system) => [
      // `replicaSetSettings` covers the controller of a replica set.
      ...(system.settings.writtenIn === undefined ? untriggeredOnAll(system.replicas, system.optionsAt) : []),
      ...untriggeredFailures(system, cluster),
      ...perNodeSettings(system, "nodeOptions", system.settings.nodeOptions),
      ...replicaSetSettings(system),
      ...topology.systems
        .filter(({ settings: { companionOf } }) => companionOf !== undefined && companionOf === system.name)
        .flatMap(({ replicas }) => untriggeredOnAll(replicas, system.optionsAt)),
    ]),
    ...topology.groups.flatMap((group) => [
      ...untriggeredOnAll(group.clients, group.path),
      ...perNodeSettings(group, "overrides", settingsOf(group).overrides),
    ]),
    ...scenario.document.faults.flatMap((fault, index) =>
      "reconfigure" in fault && !fault.disabled && started.has(index)
        ? untriggeredOnAll(topology.ownersOf(fault.reconfigure).flatMap(namesOf), ["faults", index, "to"])
        : [],
    ),
    ...untriggeredConnectionSettings(topology, cluster),
  ];
  const warned = new Set(warnings.map((warning) => /^`([^`]+)`/.exec(warning)?.[1]));
  const named = new Set([...warned, ...settings.map(({ setting }) => setting)]);
  return settings.filter(
    ({ setting }) =>
      !warned.has(setting) &&
      !Array.from(setting.matchAll(/\./g)).some(({ index }) => named.has(setting.slice(0, index))),
  );
}

function untriggeredFailures(
  { path, replicas, settings: { failures } }: System,
  { spec, notes }: Cluster,
): UntriggeredSetting[] {
  if (failures === undefined) return [];
  const setting = formatPath([...path, "failures"]);
  const names = new Set(replicas);
  const isOwn = ({ fault }: { readonly fault: Fault }): boolean =>
    fault.do === "crash" && names.has(fault.nodes[0]!);
  // A failure that was drawn for a node without a replica does not occur.
  if (
    spec.drawnFaults?.some(isOwn) !== true ||
    !valuesOf(notes).some(({ fault }) => fault !== undefined && isOwn(fault))
  )
    return [{ setting, evidence: "no node failed" }];
  return (failures.until ?? 0) >= spec.untilUs
    ? [{ setting: `${setting}.until`, evidence: "the run ended first" }]
    : [];
}

/**
 * Finds the limits on outgoing calls, such as bulkheads, that were a bottleneck in the run. Returns pairs of
 * the called system and the path of the caller's limit setting.
 */
function saturatedLimits(topology: Topology, { nodes }: Cluster): (readonly [callee: System, limit: Path])[] {
  const saturations = new Map(
    nodes
      .filter(({ state }) => state !== undefined)
      .map(({ name, program, state }) => [name, program.recovery?.saturation?.(state)]),
  );
  return [...topology.groups, ...topology.systems].flatMap((from) => {
    // Skip a caller whose options differ between its nodes or change during the run. The result must name one setting
    // as the bottleneck, and such a caller may have several different limits.
    const isUniform = isSystem(from)
      ? topology.optionsOf(from).length === 1
      : !topology.isChanged(from, "policy");
    if (!isUniform) return [];
    const edges = topology.edgesFrom(from);
    return edges.flatMap(({ to, concurrency, policyAt }, index) => {
      const own = namesOf(from).flatMap((name) => saturations.get(name)?.[index] ?? []);
      const total = (countOf: (one: Saturation) => number): number =>
        own.reduce((sum, one) => sum + countOf(one), 0);
      const ownLimit =
        concurrency !== undefined && isSystem(from)
          ? optionPath(from.optionsAt, concurrency.option)
          : [...policyAt, "bulkhead"];
      const layers = new Set(own.flatMap(({ heldBackByLayer = {} }) => Object.keys(heldBackByLayer)));
      const { limit, count } = Array.from(layers, (layer) => ({
        limit: [...policyAt, layer] as Path,
        count: total(({ heldBackByLayer }) => heldBackByLayer?.[layer] ?? 0),
      })).reduce((most, one) => (one.count > most.count ? one : most), {
        limit: ownLimit,
        count: total(({ heldBack }) => heldBack),
      });
      const minCount = Math.max(MIN_HELD_BACK, MIN_HELD_BACK_FRACTION * total(({ requests }) => requests));
      return count < minCount ? [] : [[to, limit] as const];
    });
  });
}

/**
 * Reports connection settings that never acted. The network does not record on which link a timer expired, so one
 * expiration counts for all links.
 */
function untriggeredConnectionSettings(topology: Topology, { network }: Cluster): UntriggeredSetting[] {
  const findings = Object.entries({
    timeout: "never expired",
    retransmitTimeout: "no message retransmitted",
    receiveBuffer: "never full",
    keepalive: "no ping timed out",
    maxAge: "never reached",
    idleTimeout: "never expired",
    closeOnTimeout: "closed no connection",
    ...transportSupport?.UNTRIGGERED,
  });
  return linksOf(topology).flatMap(([link]) =>
    findings.flatMap(([key, evidence]) => {
      const path = [...link, "connections", key];
      const isSet = valueAtPath(topology.scenario.written, path) !== undefined;
      return isSet && !network.triggered.has(key) ? { setting: formatPath(path), evidence } : [];
    }),
  );
}

function namesOf(owner: Owner): readonly string[] {
  return isSystem(owner) ? owner.replicas : owner.clients;
}

/**
 * Finds the services that may have dropped a request because its propagated deadline expired, and returns their direct
 * and indirect callers.
 */
function callersOfExpiredDeadlines(
  topology: Topology,
  byNode: ReadonlyMap<string, Ineffective | undefined>,
): Owner[] {
  const hasActed = (name: string): boolean =>
    byNode.get(name) !== undefined && typeof byNode.get(name)!["inheritedDeadline"] !== "string";
  const acting = topology.systems.filter(
    ({ program, settings, replicas }) =>
      program.server?.honors?.(settings.options).includes("deadline") === true && replicas.some(hasActed),
  );
  const incoming = new Map<Owner, Owner[]>(topology.systems.map((system) => [system, []]));
  for (const { from, to } of topology.edges) incoming.get(to)!.push(from);
  const callersOf = (owner: Owner): Owner[] => incoming.get(owner) ?? [];
  return Array.from(reachable(acting.flatMap(callersOf), callersOf));
}

/**
 * Filters a caller's unused settings (`findings`) after a callee may have dropped a request at its propagated deadline.
 * The settings that produced this deadline then count as used, even if no timer expired in the caller. These settings
 * are removed from the list:
 *
 * - `propagateDeadline`
 * - a `timeout` or `deadline` that was sent to the callee
 */
function withoutPropagated(findings: Ineffective): Ineffective {
  const mayHaveActed = (option: string): boolean =>
    /(policy|^policies\.[^.]+)\.(propagateDeadline|timeout|deadline)$/.test(option) &&
    typeof findings[`${option}.sent`] !== "string";
  return Object.fromEntries(Object.entries(findings).filter(([option]) => !mayHaveActed(option)));
}

function whyTokensUnused(callee: System, topology: Topology): string | false {
  const stores = tokenReceivers(callee, topology.systems).filter((system) => !isService(system));
  const areTokensUnneeded = stores.every((store) =>
    topology
      .optionsOf(store)
      .every((options) => (store.program.store?.tokens?.(options) ?? "unnecessary") === "unnecessary"),
  );
  return stores.length > 0 && areTokensUnneeded && `${stores[0]!.program.name} does not use tokens`;
}

/**
 * Returns the options of a node that never came into play during the run, such as a timeout that never expired, each
 * with a short explanation. Returns undefined if the node never ran.
 */
function findingsOf(node: Node, { nowUs }: Cluster): Ineffective | undefined {
  const findings = untriggeredOptions(node, nowUs);
  // If the node could not track which of its options took effect, report none of them as unused. For example, a crashed
  // queue tracks nothing while it is down, but its `ttl` still expires the messages on its disk.
  const isUnobserved = node.state === undefined ? node.accounting !== undefined : findings === undefined;
  return isUnobserved ? {} : findings;
}

// The settings of a preset, a node or a call policy, by key.

type Settings = Readonly<Record<string, unknown>>;

/**
 * Extends the report of a node's unused settings (`findings`) to its `preset` options, including those in its call
 * policies. A preset is a named bundle of settings. It is reported if none of those settings came into play during the
 * run, for example if its timeout never expired and it made no retry.
 *
 * @param written - The options as written in the scenario.
 * @param parsed - The node's validated options, in which `preset` is expanded into its settings.
 */
function withPresets(findings: Ineffective, written: unknown, parsed: unknown): Ineffective {
  // Find the paths of the node's call policies, such as `calls.0.policy.`. Every policy has a key in `findings` that
  // ends in `policy.retry`, so take those keys and remove the final `retry`.
  const policies = Object.keys(findings)
    .filter((option) => option.endsWith(".retry"))
    .flatMap((option) => /^(.*policy\.|policies\.[^.]+\.)retry$/.exec(option)?.[1] ?? []);
  const presets = ["", ...policies].flatMap((prefix) => {
    const option = `${prefix}preset`;
    const own = valueAtPath(written, optionPath([], option).slice(0, -1));
    if (!isRecord(own) || own["preset"] === undefined) return [];
    const preset = prefix === "" ? valueAtPath(parsed, ["preset"]) : presetOfPolicy(own);
    if (!isRecord(preset)) return [];
    return [[option, untriggeredPreset(preset, own, (setting) => findings[prefix + setting])] as const];
  });
  // Spread `findings` last, so that an existing `preset` entry takes precedence. Some programs, such as the load
  // balancer, have their own check for an unused preset.
  return presets.length === 0 ? findings : { ...Object.fromEntries(presets), ...findings };
}

/** Returns the settings that the `preset` of a valid policy expands to. */
function presetOfPolicy({ preset: names }: Settings): Settings {
  return [names as string | readonly string[]]
    .flat()
    .map((name) => findPreset(policyPresets, name))
    .reduce<Settings>((all, preset) => ("policy" in preset ? override(all, preset.policy) : all), {});
}

/**
 * Checks whether none of a preset's settings came into play during the run.
 *
 * @param own - The settings that the scenario specifies next to the `preset` key. They override the preset's values.
 * @param findingOf - Looks up a setting by its path within the preset, such as `retry`. Returns an explanation, such as
 *   "never expired", if that setting never came into play.
 * @returns The text for a warning about the preset, or false if any of its settings may have taken effect.
 */
function untriggeredPreset(
  preset: Settings,
  own: Settings,
  findingOf: (setting: string) => Ineffective[string] | undefined,
): string | false {
  const supplied = suppliedSettings(preset, own, "");
  if (supplied.length === 0) return "all its settings are overridden";
  return (
    supplied.every((setting) => typeof findingOf(setting) === "string") &&
    `its ${supplied.map((setting) => `\`${setting}\``).join(", ")} never acted`
  );
}

/** Returns the dotted paths of the preset's settings that `own` does not override. */
function suppliedSettings(preset: Settings, own: Settings, prefix: string): string[] {
  return Object.entries(preset).flatMap(([key, value]) => {
    const written = own[key];
    const isMerged = prefix === "" ? isRecord(written) : key === "compat";
    if (isMerged && isRecord(value))
      return suppliedSettings(value, isRecord(written) ? written : {}, `${prefix}${key}.`);
    return written === undefined ? prefix + key : [];
  });
}
