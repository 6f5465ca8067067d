import type { ClientRequest, NodeId } from "../runtime/index.ts";

/** For whom a request is: each client for itself unless it names a tenant. */
export function tenantOf(client: NodeId, { tenant }: Pick<ClientRequest, "tenant">): string {
  return tenant ?? String(client);
}

/** Shares of tenants, by name. */
export type Weights = Readonly<Record<string, number>>;

export function weightOf(weights: Weights, tenant: string): number {
  return Object.hasOwn(weights, tenant) ? weights[tenant]! : 1;
}
