import type { Scenario } from "../scenario.ts";
import { systemsOf } from "./systems.ts";

/** What clients and faults can rely on in a document with a single system. */
export interface StoreFacts {
  /** Its replicas look at a session's token: they promise more to clients that show it. */
  readonly takesTokens: boolean;
  /** Its replicas have roles: a fault can be aimed at `leader`. */
  readonly hasRoles: boolean;
}

export function storeFacts({ document, replicaOptions }: Scenario): StoreFacts {
  const [{ program } = { program: undefined }, ...others] = systemsOf(document);
  if (program === undefined || others.length > 0) return { takesTokens: false, hasRoles: false };
  return {
    takesTokens: replicaOptions.every((options) => program.tokens?.(options as never) === "kept"),
    hasRoles: program.roleOf !== undefined,
  };
}
