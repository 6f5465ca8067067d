import type { ClientRequest, NodeId } from "../runtime/index.ts";

/** Returns a request's tenant. A sender that names none, such as an outbox, is its own tenant. */
export function tenantOf(client: NodeId, { tenant }: Pick<ClientRequest, "tenant">): string {
  return tenant ?? String(client);
}

/** Tenant weights by name. */
export type Weights = Readonly<Record<string, number>>;

export function weightOf(weights: Weights, tenant: string): number {
  return Object.hasOwn(weights, tenant) ? weights[tenant]! : 1;
}
