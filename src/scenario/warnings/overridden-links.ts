import type { Ineffective, NodeId } from "../../runtime/index.ts";
import { linkOverrides, type LinkOverride } from "../compile/network.ts";
import { valueAtPath } from "../parse/source-location.ts";
import { isSystem, type Owner, type Topology } from "./topology.ts";

type Link = LinkOverride["link"];

/** The directed links from every node in `from` to every node in `to`. */
type Pairs = Pick<LinkOverride, "from" | "to">;

const NOT_SETTINGS = ["within", "between", "from", "to", "clients", "regions", "links"];

/**
 * Returns a function that finds the settings of a network section that are never used, because later sections override
 * them on every link that carries messages. The sections are, in order: `network`, `network.clients` and the entries of
 * `network.links`.
 */
export function findOverridden(topology: Topology): (link: Link) => Ineffective {
  const { document, replicas, clients } = topology.scenario;
  if (document.network.clients === undefined && document.network.links.length === 0) return () => ({});
  const ids = new Map([...replicas, ...clients].map((name, id) => [name, id]));
  const idsOf = (owners: readonly Owner[]): NodeId[] =>
    owners
      .flatMap((owner) => (isSystem(owner) ? owner.replicas : owner.clients))
      .map((name) => ids.get(name)!);
  const used = topology.channels.flatMap(([one, other]): Pairs[] => [
    { from: idsOf(one), to: idsOf(other) },
    { from: idsOf(other), to: idsOf(one) },
  ]);
  const all = Array.from(ids.values());
  const overrides: LinkOverride[] = [
    { from: all, to: all, link: document.network },
    ...linkOverrides(topology.scenario),
  ];
  return (link) => {
    const own = overrides.filter((override) => override.link === link);
    const later = overrides.slice(overrides.indexOf(own.at(-1)!) + 1);
    const pairs = own.flatMap((override) => intersect(used, override));
    if (pairs.length === 0) return {};
    // `latencyByMessage` is overridden one message type at a time, so check each of its entries separately.
    const paths = Object.keys(link).flatMap((key) => {
      if (NOT_SETTINGS.includes(key)) return [];
      return key === "latencyByMessage"
        ? Object.keys(link.latencyByMessage ?? {}).map((kind) => [key, kind])
        : [[key]];
    });
    const overridden = paths.filter((path) => {
      const setters = later.filter((override) => valueAtPath(override.link, path) !== undefined);
      return setters.length > 0 && pairs.every((one) => isCovered(one, setters));
    });
    const entries =
      link === document.network
        ? "`network.clients` or `network.links` overrides"
        : "later entries of `network.links` override";
    return Object.fromEntries(
      overridden.map((path) => [path.join("."), `${entries} it for all nodes that communicate`]),
    );
  };
}

function intersect(all: readonly Pairs[], other: Pairs): Pairs[] {
  const [senders, receivers] = [new Set(other.from), new Set(other.to)];
  return all.flatMap((one) => {
    const from = one.from.filter((id) => senders.has(id));
    const to = one.to.filter((id) => receivers.has(id));
    return from.length > 0 && to.length > 0 ? [{ from, to }] : [];
  });
}

/**
 * Returns whether `others` together contain every directed link from a node in `from` to a node in `to`.
 *
 * A node's link to itself is required only if `to` has a single node. Without this exception, the result for
 * `from = [a]` and `to = [a]` would always be true.
 */
function isCovered({ from, to }: Pairs, others: readonly Pairs[]): boolean {
  const senders = others.map((other) => new Set(other.from));
  // Caches, for a sender, the nodes in `to` that it cannot reach through the links in `others`. Senders that appear in
  // the same elements of `others` have the same result, so they share a cache key. For example, the key "101" stands
  // for any sender in `others[0]` and `others[2]`.
  const uncovered = new Map<string, NodeId[]>();
  return from.every((sender) => {
    const membership = senders.map((set) => Number(set.has(sender))).join("");
    if (!uncovered.has(membership)) {
      const reached = new Set(others.flatMap((other, index) => (membership[index] === "1" ? other.to : [])));
      uncovered.set(
        membership,
        to.filter((id) => !reached.has(id)),
      );
    }
    return uncovered.get(membership)!.every((id) => id === sender && to.length > 1);
  });
}
