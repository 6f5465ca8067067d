import { valuesOf } from "../../base/index.ts";
import { explainSkippedFault, type Cluster, type Note } from "../../runtime/index.ts";
import { loadOf } from "./recovery/load-plan.ts";
import type { Metric } from "./metric.ts";

/**
 * Returns a map from the ID of each fault that has had no effect so far to the reason why. A fault's ID is stored in
 * the `value` field of the `Note` that records its start.
 */
export function skippedFaultReasons(cluster: Cluster): Map<number, string> {
  const notes = valuesOf(cluster.notes);
  const loads = notes.flatMap(({ fault: note, value: id }) => {
    if (note?.fault.do !== "load") return [];
    const { perUs } = note.fault;
    const clients = note.nodes
      .map((node) => cluster.nodes[node]!)
      .filter(({ program }) => program.client?.onLoad);
    // Check whether the fault sets the request rate that the clients already have. The fault's rate is divided among
    // the clients, so the comparison must allow for floating-point error.
    const isSame = clients.every((client) =>
      loadOf(client)?.rate?.every(([, own]) => Math.abs(own * clients.length - perUs) <= 1e-12 * perUs),
    );
    return { id, clients, isSame };
  });
  // Find the `load` faults that do nothing. A fault does nothing if both of these hold:
  // - It sets the rate that the clients were configured with.
  // - No other `load` fault changes the rate of those clients. If one did, this fault could restore the configured
  //   rate.
  const changed = new Set(loads.flatMap(({ clients, isSame }) => (isSame ? [] : clients)));
  const same = new Set(
    loads.filter(({ clients }) => !clients.some((one) => changed.has(one))).map(({ id }) => id),
  );
  const ended = new Set(notes.flatMap(({ kind, value }) => (kind === "fault-end" ? value : [])));
  const reasonOf = (note: Note): string | undefined => {
    if (note.fault === undefined) return undefined;
    // A command that has failed is listed even if the attempt disturbed the system, which the recovery analysis considers.
    const { failure, isDisruptive } = cluster.recorder.commands.get(note.value) ?? {};
    if (failure !== undefined && isDisruptive) return `it began, but ${failure}`;
    const unchanged = same.has(note.value) ? "these clients already have this `rate`" : undefined;
    const reason = explainSkippedFault(cluster, note);
    // A fault that outlasts the run can still have an effect in a longer one.
    const isPending =
      note.fault.missed === undefined &&
      failure === undefined &&
      note.timeUs < cluster.spec.untilUs &&
      !ended.has(note.value);
    return reason !== undefined && isPending
      ? `${reason}, but a longer run may differ`
      : (reason ?? unchanged);
  };
  return new Map(
    notes.flatMap((note) => {
      const reason = reasonOf(note);
      return reason === undefined ? [] : [[note.value, reason] as const];
    }),
  );
}

export const skippedFaultsMetric: Metric = {
  name: "skipped-faults",
  unit: "",
  description:
    "Faults that had no effect, such as a crash of the leader while there is none, a partition of links without traffic, " +
    "or a disk stall on a node that did not sync. Without `to`, it includes faults whose time is after the end of the run.",
  hasWindow: true,
  compute({ cluster, notes, part }) {
    const reasons = skippedFaultReasons(cluster);
    const late = part?.toUs === undefined ? (cluster.spec.lateFaults ?? 0) : 0;
    return late + notes.filter(({ fault, value }) => fault !== undefined && reasons.has(value)).length;
  },
};
