import { flightsAt, type Flight, type Flights } from "../run/in-flight.ts";
import { EventKind } from "../run/kinds.ts";
import type { RunData } from "../run/run-data.ts";

/**
 * A paused node takes its messages only when it goes on, and a trace says only when that was. Here they fly for as long as
 * is usual in the run; from then on they wait at the node, and are counted there instead of drawn.
 */

/** Messages in flight without those that wait at a paused node. */
export function flightsBesideHeld(data: RunData, event: number, most: number): Flights {
  const isHeld = heldAt(data, event);
  const { all, newest } = flightsAt(data, event, most, (flight) => !isHeld(flight));
  const shorten = (flight: Flight): Flight =>
    isPaused(data, flight.to, event)
      ? { ...flight, endUs: Math.min(flight.endUs, flight.sentUs + data.usualFlightUs) }
      : flight;
  return { all, newest: newest.map(shorten) };
}

function heldAt(data: RunData, event: number): (flight: Flight) => boolean {
  const { columns, usualFlightUs } = data;
  const nowUs = columns.timeUs[event] ?? 0;
  return ({ endKind, sentUs, to }) =>
    endKind === EventKind.deliver && nowUs - sentUs > usualFlightUs && isPaused(data, to, event);
}

function isPaused({ nodes }: RunData, node: number, event: number): boolean {
  return nodes.at(node, event).status === "paused";
}
