import { chartedWindow, loadOf, nodeRate, type RunData, type RunInfo } from "../../../session/index.ts";

/** Returns a node's offered load per second, and whether a load balancer has ejected it. The run must have samples. */
export function nodeLoadAt(
  info: RunInfo,
  data: RunData,
  node: number,
  timeUs: number,
  isFigure: boolean,
): { readonly offered: number | undefined; readonly isEjected: boolean } {
  const load = loadOf(info, data);
  return {
    offered: nodeRate(load, node, "offered", chartedWindow(info, load, timeUs, isFigure)),
    isEjected: load.isEjected(node, load.rowAt(timeUs)),
  };
}
