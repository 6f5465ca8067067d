/** Describes in one sentence how a node's connection to a peer ended. `reason` is the engine's disconnect reason. */
export function formatDisconnect(node: string, peer: string, reason: string): string {
  if (reason === "refused") return `${node}: ${peer} refuses the connection`;
  if (reason === "silent") return `${node} closes its connection to ${peer}, which is not responding`;
  return `${node}: the connection to ${peer} is closed`;
}
