import type { Scenario } from "../scenario.ts";
import { systemsOf } from "./systems.ts";

/** The features available to clients and faults in a single-system scenario. */
export interface StoreCapabilities {
  /** Whether the replicas honor session tokens, giving stronger guarantees to clients that send them. */
  readonly supportsSessionTokens: boolean;
  /** Whether the replicas have roles, so that a fault can target `leader`. */
  readonly hasRoles: boolean;
}

export function storeCapabilities({ document, replicaOptions }: Scenario): StoreCapabilities {
  const [{ program } = { program: undefined }, ...others] = systemsOf(document);
  if (program === undefined || others.length > 0) return { supportsSessionTokens: false, hasRoles: false };
  return {
    supportsSessionTokens: replicaOptions.every(
      (options) => program.store?.tokens?.(options as never) === "honored",
    ),
    hasRoles: program.replication?.roleOf !== undefined,
  };
}
