import { pluralize, formatPercent, formatTime } from "../../../base/index.ts";
import { useMemo, type ReactNode } from "react";
import { formatInteger } from "../../shared/format/time.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useKnownLevels } from "./use-levels.ts";
import { measureCost, type AvailabilityStats, type Latency } from "../../../session/index.ts";

/** Shows the cost of consistency in this run: latency and availability. */
export function CostFacts(): ReactNode {
  const data = useRun((state) => state.data);
  const isOver = useRun((state) => state.done || state.budget !== undefined);
  const checkedEntries = useKnownLevels()?.entries ?? 0;
  const cost = useMemo(
    // `data` is mutated in place, so depend on `checkedEntries` as well. That recomputes the cost once per consistency
    // check rather than for each new record.
    () =>
      data === undefined || (checkedEntries === 0 && !isOver)
        ? undefined
        : measureCost(data.operations.all, data.faults.spans),
    [data, checkedEntries, isOver],
  );
  if (cost === undefined || cost.all.operations === 0) return null;
  const { reads, writes, all, partitioned } = cost;
  const isTransactional = data?.operations.all[0]?.f === "txn";
  const noun = isTransactional ? "transaction" : "operation";
  return (
    <section>
      <h3>Cost to the clients of this run, the same for every model</h3>
      <table className="cost">
        <thead>
          <tr>
            <th scope="col">completed</th>
            <th scope="col" className="number">
              p50
            </th>
            <th scope="col" className="number">
              p99
            </th>
          </tr>
        </thead>
        <tbody>
          <Row name={isTransactional ? "reading transaction" : "read"} latency={reads} />
          <Row name={isTransactional ? "writing transaction" : "write"} latency={writes} />
        </tbody>
      </table>
      <p className="second">{formatAvailability("", all, noun)}</p>
      <p className="second">
        {partitioned === undefined
          ? "No request was made during a partition."
          : formatAvailability("While the network was partitioned, ", partitioned, noun)}
      </p>
      <p>
        <a href="#/matrix">Compare with other stores</a>
      </p>
    </section>
  );
}

function Row({ name, latency }: { readonly name: string; readonly latency: Latency | undefined }): ReactNode {
  return (
    <tr>
      <th scope="row">
        {latency === undefined
          ? `${name}s`
          : `${formatInteger(latency.count)} of ${pluralize(latency.invoked, name)}`}
      </th>
      <td className="number">{latency === undefined ? "none" : formatTime(latency.p50Us)}</td>
      <td className="number">{latency === undefined ? "none" : formatTime(latency.p99Us)}</td>
    </tr>
  );
}

/** Formats availability as a sentence, optionally prefixed with `when`. */
function formatAvailability(when: string, { ratio, operations }: AvailabilityStats, noun: string): string {
  const percent = formatPercent(ratio === 1 ? 1 : Math.min(0.999, ratio), 1);
  return `${when}${percent} of ${pluralize(operations, noun)} ${operations === 1 ? "was" : "were"} completed.`;
}
