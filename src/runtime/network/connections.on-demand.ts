import type * as whole from "./connections.ts";

let connections: typeof whole | undefined;

/**
 * Lazy-loading replacement for `connections.ts` in the web app's engine. The real module is loaded when a scenario uses
 * connections.
 */
export const hasConnections: typeof whole.hasConnections = () => connections !== undefined;

export const loadConnections: typeof whole.loadConnections = async () => {
  if (connections !== undefined) return false;
  connections = await import("./connections.ts");
  return true;
};

export const connectionAssumptions: typeof whole.connectionAssumptions = () =>
  connections!.connectionAssumptions();
export const sendConnected: typeof whole.sendConnected = (...args) => connections!.sendConnected(...args);
export const answer: typeof whole.answer = (...args) => connections!.answer(...args);
export const receivePacket: typeof whole.receivePacket = (...args) => connections!.receivePacket(...args);
export const hearOfDisconnect: typeof whole.hearOfDisconnect = (...args) =>
  connections!.hearOfDisconnect(...args);
export const closeAll: typeof whole.closeAll = (...args) => connections?.closeAll(...args);
