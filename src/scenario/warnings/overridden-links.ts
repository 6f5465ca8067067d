import type { Ineffective, NodeId } from "../../runtime/index.ts";
import { linkOverrides, type LinkOverride } from "../compile/network.ts";
import { valueAtPath } from "../parse/source-location.ts";
import { isSystem, type Owner, type Topology } from "./topology.ts";

type Link = LinkOverride["link"];

/** The directed links from every node in `from` to every node in `to`. */
type Pairs = Pick<LinkOverride, "from" | "to">;

const NOT_SETTINGS = ["within", "between", "from", "to", "clients", "regions", "links"];

/**
 * Returns a function that finds the overridden settings of one link section (`network`, `network.clients` or an entry
 * of `network.links`). A setting is overridden if later sections replace it for every pair of nodes that communicates.
 */
export function findOverridden(topology: Topology): (link: Link) => Ineffective {
  const { document, replicas, clients } = topology.scenario;
  const ids = new Map([...replicas, ...clients].map((name, id) => [name, id]));
  const idsOf = (owner: Owner): NodeId[] =>
    (isSystem(owner) ? owner.replicas : owner.clients).map((name) => ids.get(name)!);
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
    const pairs = own.flatMap((override) => used.flatMap((one) => intersect(one, override)));
    if (pairs.length === 0) return {};
    // An override of `latencyByMessage` replaces only the message types that it names.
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

function intersect(one: Pairs, other: Pairs): Pairs[] {
  const [senders, receivers] = [new Set(other.from), new Set(other.to)];
  const from = one.from.filter((id) => senders.has(id));
  const to = one.to.filter((id) => receivers.has(id));
  return from.length > 0 && to.length > 0 ? [{ from, to }] : [];
}

/**
 * Returns whether every directed link from a node in `from` to a node in `to` is also in one of `others`. Ignores a
 * link from a node to itself, unless that node is the only one in `to`.
 */
function isCovered({ from, to }: Pairs, others: readonly Pairs[]): boolean {
  const senders = others.map((other) => new Set(other.from));
  // For each sender, find the receivers to which none of the overrides in `others` applies. Senders that appear in the
  // same overrides have the same result, so cache it.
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
