/** Resolves `requestSize`, `responseSize` and `valueSize` to the sizes of the requests that each system receives. */
import { memoize, reachable } from "../../base/index.ts";
import {
  DEFAULT_MESSAGE_BYTES,
  type ExchangeSizes,
  type StatedSizes,
  type Value,
} from "../../runtime/index.ts";
import { programs } from "../programs.ts";
import { findSystem, isStore, type System } from "../topology/systems.ts";

type RecordSize = (value: Value) => number | undefined;

/**
 * Returns the sizes of a replica's messages, given its system and options. Returns undefined if the scenario states no
 * size, so that such a run does no additional work.
 *
 * @param ofRecord - Returns the size of a value in bytes, if its schema states one.
 */
export function statedSizesOf(
  systems: readonly System[],
  replicaOptions: readonly unknown[],
  ofRecord?: RecordSize,
): ((system: System, options: unknown) => StatedSizes) | undefined {
  let id = 0;
  const hasSizes = ({ program, settings, replicas }: System): boolean =>
    settings.valueSize !== undefined ||
    Array.from(new Set(replicaOptions.slice(id, (id += replicas.length)))).some(
      (options) => (program.server?.sizes?.(options).size ?? 0) > 0,
    );
  if (ofRecord === undefined && !systems.some(hasSizes)) return undefined;
  const bySystem = memoize((system: System) =>
    memoize((options: unknown) => sizesAt(system, options, systems, ofRecord)),
  );
  return (system, options) => bySystem(system)(options);
}

function sizesAt(
  system: System,
  options: unknown,
  systems: readonly System[],
  ofRecord?: RecordSize,
): StatedSizes {
  const [reads, writes] = [true, false].map((isRead) =>
    memoize((endpoint: string | undefined) => {
      const all = sizesBehind(system, options, systems, endpoint, isRead);
      const largest = (key: keyof ExchangeSizes): number | undefined =>
        all.every((one) => one[key] === undefined)
          ? undefined
          : Math.max(...all.map((one) => one[key] ?? DEFAULT_MESSAGE_BYTES));
      const isPerItem = all.every((one) => one.isPerItem);
      return { requestBytes: largest("requestBytes"), responseBytes: largest("responseBytes"), isPerItem };
    }),
  );
  return {
    ofRequest({ endpoint, f, batchSize }, value = null) {
      const sizes = (f === "read" ? reads! : writes!)(endpoint);
      const recordBytes = ofRecord?.(value);
      // The response to a write repeats the value, but only as an acknowledgment.
      if (recordBytes !== undefined)
        return {
          ...sizes,
          [f === "read" ? "responseBytes" : "requestBytes"]: recordBytes * (batchSize ?? 1),
        };
      if (batchSize === undefined || !sizes.isPerItem) return sizes;
      const { requestBytes, responseBytes } = sizes;
      return {
        requestBytes: requestBytes && requestBytes * batchSize,
        responseBytes: responseBytes && responseBytes * batchSize,
      };
    },
    valueBytes: (findSystem(systems, system.settings.companionOf) ?? system).settings.valueSize,
  };
}

/** Returns whether a system passes requests on unchanged, so that the systems behind it determine their sizes. */
export function isIntermediary(system: System): boolean {
  const { program, settings } = system;
  const hasOwnSizes = (program.server?.sizes ?? settings.valueSize) !== undefined || isStore(system);
  return program.forwarding !== undefined && !hasOwnSizes;
}

/** Returns the sizes at each system that can serve a request to `entry`: itself, or those behind an intermediary. */
export function sizesBehind(
  entry: System,
  entryOptions: unknown,
  systems: readonly System[],
  endpoint: string | undefined,
  isRead: boolean,
): (ExchangeSizes & { readonly isPerItem: boolean })[] {
  const optionsOf = (system: System): unknown => (system === entry ? entryOptions : system.settings.options);
  const siteOf = memoize((system: System) =>
    memoize((name: string | undefined) => ({ system, name, isQueued: false })),
  );
  const sites = reachable([siteOf(entry)(endpoint)], (site) => {
    const { system, name } = site;
    if (!isIntermediary(system)) return [];
    return programs[system.settings.program]!.calls(optionsOf(system)).flatMap((call) => {
      const callee = findSystem(systems, call.system);
      const isRouted = call.routesEndpoint?.(name ?? (isRead ? "read" : "write")) !== false;
      if (callee === undefined || !isRouted || call.only === (isRead ? "writes" : "reads")) return [];
      const next = siteOf(callee)(call.endpoint ?? name);
      next.isQueued ||= site.isQueued || system.program.forwarding?.isAsync === true;
      return [next];
    });
  });
  return Array.from(sites)
    .filter(({ system }) => !isIntermediary(system))
    .map(({ system, name, isQueued }) => {
      const stated = system.program.server?.sizes?.(optionsOf(system));
      const { valueSize } = system.settings;
      const own =
        stated === undefined
          ? { [isRead ? "responseBytes" : "requestBytes"]: valueSize }
          : (stated.get(name) ?? stated.get(undefined));
      // A queue acknowledges a message. It does not return the response of the consumer.
      return { ...own, ...(isQueued && { responseBytes: undefined }), isPerItem: stated === undefined };
    });
}
