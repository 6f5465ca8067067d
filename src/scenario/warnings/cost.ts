/** Warns about prices and message sizes that have no effect, and about costs that the scenario leaves out. */
import { formatList, isRecord } from "../../base/index.ts";
import { boundaryBetween, CLIENT_MESSAGES, type Location } from "../../runtime/index.ts";
import { isMachine, locationsOf, ownerOf, priceOf, type Prices } from "../compile/billing.ts";
import { allFaultsOf } from "../compile/fault-plan.ts";
import { isIntermediary, sizesBehind } from "../compile/message-sizes.ts";
import { formatPath, valueAtPath, type Path } from "../parse/source-location.ts";
import { programs } from "../programs.ts";
import { isController, isStore, type System } from "../topology/systems.ts";
import { isSystem, type Owner, type Topology } from "./topology.ts";

const SIZE_KEYS = ["requestSize", "responseSize", "valueSize"];

export function costWarnings(topology: Topology): string[] {
  const { prices = {}, network } = topology.scenario.document;
  const hasTrafficPrice = (prices.crossZoneGB ?? prices.crossRegionGB) !== undefined;
  const limitsBytes = [network, network.clients ?? {}, ...network.links].some(
    (link) =>
      (valueAtPath(link, ["bandwidth"]) ??
        valueAtPath(link, ["connections", "receiveBuffer"]) ??
        valueAtPath(link, ["connections", "protocol"])) !== undefined,
  );
  return [
    ...replicaWarnings(prices, topology),
    ...storageWarnings(prices, topology),
    ...(hasTrafficPrice ? trafficWarnings(prices, topology) : []),
    ...(hasTrafficPrice || limitsBytes ? inexactSizes(topology) : unusedSizes(topology)),
  ];
}

function replicaWarnings({ replicaHour }: Prices, { systems, scenario }: Topology): string[] {
  if (replicaHour === undefined) return [];
  const machines = systems.filter(isMachine);
  const priceFor = (system: System): number | undefined => priceOf(replicaHour, ownerOf(system, systems));
  const unpriced = machines.filter((system) => priceFor(system) === undefined);
  const scaledToZero = machines.filter(
    (system) =>
      (priceFor(system) ?? 0) > 0 && valueAtPath(system.settings.options, ["coldStart"]) !== undefined,
  );
  const withSpares = machines.filter(
    (system) =>
      ["primary", "spare"].every((role) => system.program.replication?.roles?.includes(role)) &&
      system.replicas.length > 1 &&
      valueAtPath(scenario.written, [...system.path, "nodes"]) === undefined,
  );
  return [
    withSpares.length > 0 &&
      `\`prices\`: ${namesOf(withSpares, systems)} has ${withSpares[0]!.replicas.length} nodes by default. All are billed, although only the first stores data. Set \`nodes: 1\`.`,
    unpriced.length > 0 &&
      `\`prices.replicaHour\` has no entry for ${namesOf(unpriced, systems)}, so those replicas cost nothing. Add entries or \`default\`.`,
    scaledToZero.length > 0 &&
      `\`prices.replicaHour\` applies to ${namesOf(scaledToZero, systems)} even while \`coldStart\` has shut a replica down. For a serverless function, use \`millionRequests\`.`,
  ].filter((warning) => warning !== false);
}

function storageWarnings({ storageGBMonth }: Prices, { systems }: Topology): string[] {
  const sized = systems.filter((system) => isMachine(system) && system.settings.disk.size !== undefined);
  const owners = sized.map((system) => ownerOf(system, systems));
  const unpriced = owners
    .filter(
      (owner, at) =>
        priceOf(storageGBMonth, owner) === undefined && sized[at]!.settings.storage === undefined,
    )
    .map((owner) =>
      noEffect([...pathOf(owner), "disk", "size"], "`prices.storageGBMonth` has no price for it"),
    );
  if (storageGBMonth === undefined) return unpriced;
  if (sized.length === 0) return [noEffect(["prices", "storageGBMonth"], "no system has a `disk.size`")];
  const unused = Object.keys(storageGBMonth)
    .filter((name) => !owners.includes(name) && systems.some((system) => system.name === name))
    .map((name) => noEffect(["prices", "storageGBMonth", name], `"${name}" has no \`disk.size\``));
  return [...unpriced, ...unused];
}

/** Returns the pairs of systems that exchange messages, each with the distinct pairs of their nodes' locations. */
function linksOf(topology: Topology) {
  const { systems, scenario } = topology;
  const byNode = locationsOf(scenario.document);
  const distinct = new Map<Owner, Location[]>(
    [...systems, ...topology.groups].map((owner) => {
      const all = (isSystem(owner) ? owner.replicas : owner.clients).map((name) => byNode.get(name)!);
      return [owner, Array.from(new Map(all.map((one) => [`${one.region} ${one.zone}`, one])).values())];
    }),
  );
  return [
    ...topology.edges.filter(({ from }) => !isSystem(from) || !isController(from)),
    ...systems.filter(replicates).map((system) => ({ from: system, to: system })),
    ...systems.flatMap((to) => {
      const { companionOf } = to.settings;
      return companionOf === undefined || isController(to)
        ? []
        : { from: topology.systemNamed(companionOf), to };
    }),
  ].map(({ from, to }) => ({
    from,
    to,
    pairs: distinct.get(from)!.flatMap((one) => distinct.get(to)!.map((other) => [one, other] as const)),
  }));
}

/** Describes traffic that has a price, but is left out of the cost because a node has no location. */
export function findUnbilledTraffic(topology: Topology): string | undefined {
  const { prices = {} } = topology.scenario.document;
  if ((prices.crossZoneGB ?? prices.crossRegionGB) === undefined) return undefined;
  const unplaced = linksOf(topology)
    // Clients without a location are outside the system, and so is their traffic.
    .filter(({ from, pairs }) =>
      pairs.some(([one, other]) =>
        isSystem(from) ? isUndetermined(one, other, prices) : isPlaced(one) && !isPlaced(other),
      ),
    )
    .map(({ from, to }) =>
      from === to ? `within ${nameOf(to)}` : `between ${nameOf(from)} and ${nameOf(to)}`,
    );
  return unplaced.length === 0
    ? undefined
    : `\`prices\`: the traffic ${formatList(Array.from(new Set(unplaced)))} is not billed where a node has no zone or region. Place the nodes with \`zones\` or \`network.regions\`.`;
}

function trafficWarnings(prices: Prices, topology: Topology): string[] {
  const { systems } = topology;
  const links = linksOf(topology);
  const unbilled = findUnbilledTraffic(topology);
  const boundaries = new Set(links.flatMap(({ pairs }) => pairs.map((pair) => boundaryBetween(...pair))));
  const unused = [
    prices.crossZoneGB !== undefined &&
      !boundaries.has("zone") &&
      (!boundaries.has("region") || prices.crossRegionGB !== undefined) &&
      noEffect(["prices", "crossZoneGB"], "no nodes in different zones exchange messages"),
    prices.crossRegionGB !== undefined &&
      !boundaries.has("region") &&
      noEffect(["prices", "crossRegionGB"], "no nodes in different regions exchange messages"),
  ];
  const unsized = links
    .filter(({ pairs }) => pairs.some((pair) => boundaryBetween(...pair) !== undefined))
    .flatMap(({ to }) => (hasSize(to, topology) ? [] : to));
  return [
    ...(unbilled === undefined ? unused : []),
    ...(unbilled === undefined ? [] : [unbilled]),
    unsized.length > 0 &&
      `\`prices\`: the cost of traffic assumes messages of about 100 bytes for ${namesOf(unsized, systems)}. State \`requestSize\` and \`responseSize\` for a service, and \`valueSize\` for a store.`,
  ].filter((warning) => warning !== false);
}

const isPlaced = ({ zone, region }: Location): boolean => (zone ?? region) !== undefined;

/** Returns whether the scenario leaves open if a priced boundary lies between two nodes. */
function isUndetermined(one: Location, other: Location, { crossZoneGB }: Prices): boolean {
  if (boundaryBetween(one, other) !== undefined) return false;
  const zones = [one, other].filter(({ zone }) => zone !== undefined).length;
  const hasRegions = one.region !== undefined && other.region !== undefined;
  return zones < 2 && (!hasRegions || (zones === 1 && crossZoneGB !== undefined));
}

/** Returns whether the replicas of a system send data to each other. */
function replicates(system: System): boolean {
  const { program, replicas, settings } = system;
  const hasOwnMessages = Object.keys(program.messages).some((kind) => !(kind in CLIENT_MESSAGES));
  const holdsData = isStore(system) || (settings.companionOf !== undefined && !isController(system));
  return holdsData && hasOwnMessages && replicas.length > 1;
}

/** Returns whether any size is stated for the requests to a system. */
function hasSize(system: System, topology: Topology): boolean {
  const { companionOf, valueSize, options } = system.settings;
  if (companionOf !== undefined) return topology.systemNamed(companionOf).settings.valueSize !== undefined;
  if (!isIntermediary(system))
    return valueSize !== undefined || (system.program.server?.sizes?.(options).size ?? 0) > 0;
  return sizesPerRequest(system, topology)
    .flat()
    .some(({ requestBytes, responseBytes }) => (requestBytes ?? responseBytes) !== undefined);
}

/** Returns, for each kind of request to an intermediary, its sizes at the systems that can serve it. */
function sizesPerRequest(system: System, { systems }: Topology): ReturnType<typeof sizesBehind>[] {
  const endpoints = systems.flatMap(({ program, settings }) =>
    Array.from(program.server?.sizes?.(settings.options).keys() ?? []),
  );
  return Array.from(new Set([undefined, ...endpoints])).flatMap((endpoint) =>
    [true, false].map((isRead) => sizesBehind(system, system.settings.options, systems, endpoint, isRead)),
  );
}

function inexactSizes(topology: Topology): string[] {
  const { systems, scenario } = topology;
  if (sizePathsOf(topology).length === 0) return [];
  const ambiguous = systems
    .filter(isIntermediary)
    .filter((system) =>
      sizesPerRequest(system, topology).some(
        (all) => new Set(all.map((one) => `${one.requestBytes} ${one.responseBytes}`)).size > 1,
      ),
    )
    .map(
      (system) =>
        `\`${formatPath(system.path)}\` can send one request to systems with different message sizes. The hop to ${nameOf(system)} uses the largest.`,
    );
  const unreplicated = systems
    .filter((system) => system.settings.valueSize !== undefined && replicates(system))
    .filter(({ program }) => program.network?.sizeBytes === undefined)
    .map(
      ({ path, program }) =>
        `\`${formatPath([...path, "valueSize"])}\` applies only to requests and responses: the messages between the replicas of "${program.name}" have 100 bytes.`,
    );
  const reconfigured = allFaultsOf(scenario.document).flatMap(({ fault, path }) => {
    if (!("reconfigure" in fault) || fault.disabled || !("endpoints" in fault.to)) return [];
    const changesSizes = ({ program, settings: { options } }: System): boolean => {
      const [before, after] = [options, { ...(options as object), ...fault.to }].map((one) =>
        JSON.stringify(Array.from(program.server?.sizes?.(one) ?? [])),
      );
      return before !== after;
    };
    return topology.ownersOf(fault.reconfigure).filter(isSystem).some(changesSizes)
      ? `\`${formatPath([...path, "to", "endpoints"])}\` does not change message sizes: those from the start of the run still apply.`
      : [];
  });
  return [...ambiguous, ...unreplicated, ...reconfigured];
}

function unusedSizes(topology: Topology): string[] {
  const backedUp = topology.systems.flatMap(({ settings: { program, options } }) =>
    programs[program]!.calls(options).flatMap(({ readsLog, system }) => (readsLog ? system : [])),
  );
  const onDisk = topology.systems
    .filter((system) => {
      const { storage, disk } = system.settings;
      return (storage ?? disk.iops ?? disk.bandwidth) !== undefined || backedUp.includes(system.name!);
    })
    .map((system) => formatPath([...pathOf(ownerOf(system, topology.systems)), "valueSize"]));
  const schemas = Object.keys(topology.scenario.document.schemas ?? {})
    .map((name): Path => ["schemas", name, "size"])
    .filter((path) => valueAtPath(topology.scenario.written, path) !== undefined);
  return [...sizePathsOf(topology), ...schemas]
    .filter((path) => !onDisk.includes(formatPath(path)))
    .map((path) => noEffect(path, "it requires `network.bandwidth` or `prices.crossZoneGB`"));
}

/** Returns the paths at which the systems of a scenario state a size. */
function sizePathsOf({ scenario: { written } }: Topology): Path[] {
  const pathsIn = (value: unknown, at: Path): Path[] =>
    Object.entries(isRecord(value) ? value : {}).flatMap(([key, inner]) =>
      SIZE_KEYS.includes(key) && !isRecord(inner) ? [[...at, key]] : pathsIn(inner, [...at, key]),
    );
  return ["cluster", "services"].flatMap((section) => pathsIn(valueAtPath(written, [section]), [section]));
}

function noEffect(path: Path, reason: string): string {
  return `\`${formatPath(path)}\` has no effect: ${reason}.`;
}

function pathOf(owner: string | undefined): Path {
  return owner === undefined ? ["cluster"] : ["services", owner];
}

function nameOf(owner: Owner): string {
  if (isSystem(owner) && owner.program.sharding !== undefined) return `the router "${owner.replicas[0]}"`;
  return `"${(isSystem(owner) ? owner.settings.shardOf : undefined) ?? owner.name ?? "cluster"}"`;
}

function namesOf(some: readonly System[], systems: readonly System[]): string {
  return formatList(Array.from(new Set(some.map((system) => `"${ownerOf(system, systems) ?? "cluster"}"`))));
}
