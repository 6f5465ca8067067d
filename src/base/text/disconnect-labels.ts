/** The way in which a node heard that its connection to a peer ended, in one sentence; `reason` as the engine has it. */
export function disconnectWords(node: string, peer: string, reason: string): string {
  if (reason === "refused") return `${node}: ${peer} refuses the connection`;
  if (reason === "silent") return `${node} closes its connection to ${peer}, which answers nothing`;
  return `${node}: the connection to ${peer} is closed`;
}
