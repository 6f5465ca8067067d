import type { ClientRequest, NodeId } from "../runtime/index.ts";

/** Returns a request's tenant. If the request has none, as with an outbox publish, the sender is the tenant. */
export function tenantOf(client: NodeId, { tenant }: Pick<ClientRequest, "tenant">): string {
  return tenant ?? String(client);
}

/** Tenant weights by name. */
export type Weights = Readonly<Record<string, number>>;

export function weightOf(weights: Weights, tenant: string): number {
  return Object.hasOwn(weights, tenant) ? weights[tenant]! : 1;
}
