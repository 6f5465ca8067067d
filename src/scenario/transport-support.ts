/** What only scenarios with `connections.protocol` need. `loadPrograms` imports it on demand. */
import type { ConnectionSpec, NetworkSpec } from "../runtime/index.ts";
import {
  createTransport,
  resolveOptions,
  transportProblems,
  type TransportSettings,
} from "../transport/index.ts";
import type { Diagnostic } from "./parse/diagnostic.ts";
import type { Sections } from "./parse/parsed-sections.ts";
import type { Path } from "./parse/source-location.ts";

export { transportFields, UNTRIGGERED } from "../transport/index.ts";

type Network = NonNullable<Sections["network"]>;

/** Returns the part of a network's specification that creates the transport, if any link has a `protocol`. */
export function transportOf(network: Network): Partial<NetworkSpec> {
  return connectionsIn(network).some(([, { protocol }]) => protocol !== undefined) ? { createTransport } : {};
}

/** Returns the part of a link's connection settings that `protocol` changes. The transport then enforces `receiveBuffer`. */
export function linkTransportOf(settings: TransportSettings): Partial<ConnectionSpec> {
  if (settings.protocol === undefined) return {};
  return { transport: resolveOptions(settings), receiveBufferBytes: undefined };
}

export function checkTransport({ network }: Sections): Diagnostic[] {
  return (network === undefined ? [] : connectionsIn(network)).flatMap(([path, settings]) =>
    transportProblems(settings).map(({ key, ...problem }) => ({
      path: [...path, key],
      atKey: true,
      ...problem,
    })),
  );
}

function connectionsIn(network: Network): (readonly [Path, TransportSettings])[] {
  const links = [
    [["network"], network] as const,
    [["network", "clients"], network.clients ?? {}] as const,
    ...network.links.map((link, index) => [["network", "links", index], link] as const),
  ];
  return links.flatMap(([path, link]) =>
    "connections" in link && link.connections !== undefined
      ? [[[...path, "connections"], link.connections] as const]
      : [],
  );
}
