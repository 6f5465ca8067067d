import { NO_NODE, type ClientRequest, type Context, type NodeId } from "../runtime/index.ts";

export interface ReceivedRequest {
  /** The sender, or `NO_NODE` for a saga that resumes after a restart. */
  readonly client: NodeId;
  readonly request: Pick<ClientRequest, "tenant">;
}

/**
 * Returns a request's tenant. If the request has none, as with an outbox publish, the tenant is the sender's name. Its
 * node ID would not be stable, because IDs change when systems are added.
 */
export function tenantOf({ client, request }: ReceivedRequest, ctx: Context): string {
  return request.tenant ?? (client === NO_NODE ? "" : ctx.nameOf(client));
}

/** Tenant weights by name. */
export type Weights = Readonly<Record<string, number>>;

export function weightOf(weights: Weights, tenant: string): number {
  return Object.hasOwn(weights, tenant) ? weights[tenant]! : 1;
}
