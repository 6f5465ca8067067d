import { useMemo, type ReactNode } from "react";
import { formatAvailability, formatTime, pluralize } from "../../../base/index.ts";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { OutlineButton, TextButton } from "../../shared/components/controls.tsx";
import { useRun } from "../../run/state/run-store.ts";
import { findMapModel, lowercaseTitle, weakerOf, type MapModel } from "../../../checkers/index.ts";
import { witnessedBy, type ModelStates } from "./model-states.ts";
import { StatusMark } from "./status-mark.tsx";
import { resolveWitness, witnessLines, type ResolvedWitness } from "./witness/resolve-witness.ts";
import { useKnownLevels } from "./check-run.ts";
import { measureCost, type AvailabilityStats, type Latency, type Operation } from "../../../session/index.ts";
import { DataTable } from "../../shared/components/data-table.tsx";
import { showWindow } from "../diagram/view.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { goToEvent } from "../../run/state/player.ts";
import { showWitness } from "../../run/state/witness-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { leaveMapFor } from "./open-map.ts";
import { WitnessDrawing } from "./witness/witness-drawing.tsx";

interface Props {
  readonly model: MapModel;
  readonly states: ModelStates;
  readonly onChoose: (id: string) => void;
  /**
   * Whether the panel is nested in the list of models that replaces the map on phones. That list already shows the
   * model's title.
   */
  readonly isInList?: boolean;
}

/** Shows a model's definition and the current run's verdict for it. */
export function ModelPanel({ model, states, onChoose, isInList = false }: Props): ReactNode {
  const { id, title, definition, source, family } = model;
  const { status, why, follows } = states[id]!;
  const witness = useWitness(id, states);
  const isViolated = status === "violated";
  const held = isViolated ? weakerOf(id).find((weaker) => states[weaker]?.status === "holds") : undefined;
  const relaxation = RELAXATIONS[`${id}>${held}`];
  return (
    <div className="model-panel">
      {!isInList && (
        <>
          <StatusMark status={status} />
          <h2>
            {title}
            {family === "transactions" && <span className="quiet">, of transactions</span>}
          </h2>
        </>
      )}
      <p className="read">{definition}</p>
      <p className="model-source xs quiet">{source}</p>
      {follows !== undefined && (
        <p className="model-follows">
          Follows from the {isViolated ? "weaker" : "stronger"}{" "}
          <TextButton onClick={() => onChoose(follows)}>{titleOf(follows)}</TextButton>
          {isViolated ? ", which is violated." : ", which holds and implies this model."}
        </p>
      )}
      {witness !== undefined ? (
        <WitnessSection witness={witness} why={states[witnessedBy(id, states)]!.why} />
      ) : (
        follows === undefined && <p className="model-why">{why}</p>
      )}
      {relaxation !== undefined && (
        <section>
          <h3>Next weaker model that holds: {titleOf(held!)}</h3>
          <p className="second">{relaxation}</p>
        </section>
      )}
      {id in SESSION_DEFINITIONS && (
        <section>
          <h3>How it is checked</h3>
          <p className="second">{SESSION_DEFINITIONS[id]}</p>
        </section>
      )}
      <CostFacts />
      <CheckStats />
    </div>
  );
}

const titleOf = (id: string): string => lowercaseTitle(findMapModel(id)!.title);

function useWitness(id: string, states: ModelStates): ResolvedWitness | undefined {
  const data = useRun((state) => state.data);
  const found = states[witnessedBy(id, states)]?.result?.witness;
  return useMemo(
    () => (found === undefined || data === undefined ? undefined : resolveWitness(found, data)),
    [found, data],
  );
}

/** Shows the number of operations checked and the time taken. */
function CheckStats(): ReactNode {
  const levels = useKnownLevels();
  if (levels === undefined) return null;
  const { results, family, operations, elapsedMs, phase, anomalies } = levels;
  const count = Object.values(results).filter(({ verdict }) => verdict !== "unknown").length;
  if (elapsedMs === 0) return null;
  return (
    <section>
      <h3>Checked</h3>
      <ul className="model-rows">
        <li>
          <span>
            {count} {count === 1 ? "model" : "models"}, {formatInteger(operations)}{" "}
            {family === "transactions" ? "transactions" : "operations"}
          </span>
          <span className="second">
            in {formatTime(elapsedMs * 1_000)}
            {phase === "stopped" && ", canceled"}
          </span>
        </li>
        {anomalies.length > 0 && (
          <li>
            <span>Anomalies found</span>
            <span className="second">{anomalies.join(", ")}</span>
          </li>
        )}
      </ul>
    </section>
  );
}

/** Shows the cost of consistency in this run: latency and availability. */
function CostFacts(): ReactNode {
  const data = useRun((state) => state.data);
  const isOver = useRun((state) => state.done || state.budget !== undefined);
  const checkedEntries = useKnownLevels()?.entries ?? 0;
  const cost = useMemo(
    // Recompute the clients' latency and availability once per consistency check, rather than for each new record.
    // `data` is mutated in place and would not trigger a recomputation, so `checkedEntries` is a dependency too.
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
  const row = (name: string, latency: Latency | undefined): ReactNode => (
    <tr>
      <th scope="row">
        {latency ? `${formatInteger(latency.count)} of ${pluralize(latency.invoked, name)}` : `${name}s`}
      </th>
      <td className="number">{latency ? formatTime(latency.p50Us) : "none"}</td>
      <td className="number">{latency ? formatTime(latency.p99Us) : "none"}</td>
    </tr>
  );
  return (
    <section>
      <h3>Cost to the clients of this run, the same for every model</h3>
      <DataTable className="cost" columns={["completed", ["p50", "number"], ["p99", "number"]]}>
        {row(isTransactional ? "reading transaction" : "read", reads)}
        {row(isTransactional ? "writing transaction" : "write", writes)}
      </DataTable>
      <p className="second">{describeAvailability("", all, noun)}</p>
      <p className="second">
        {partitioned === undefined
          ? "No request was made during a partition."
          : describeAvailability("While the network was partitioned, ", partitioned, noun)}
      </p>
      <p>
        <a href="#/study/studies/stores">Compare with other stores</a>
      </p>
    </section>
  );
}

/** Formats availability as a sentence, optionally prefixed with `when`. */
function describeAvailability(when: string, { ratio, operations }: AvailabilityStats, noun: string): string {
  const percent = formatAvailability(ratio);
  return `${when}${percent} of ${pluralize(operations, noun)} ${operations === 1 ? "was" : "were"} completed.`;
}

/**
 * For each pair of adjacent consistency models, a sentence that explains which guarantee the weaker model gives up. The
 * keys have the form `stronger>weaker`.
 */
const RELAXATIONS: Readonly<Record<string, string>> = {
  "linearizable>sequential":
    "Sequential is weaker: its total order preserves each process's order, but not real-time order between processes.",
  "sequential>causal-memory":
    "Causal memory is weaker: each process may order concurrent writes in its own way.",
  "sequential>causal-convergence":
    "Causal convergence is weaker: a read must reflect only the writes in its causal past.",
  "causal-memory>causal":
    "Causal is weaker: a process may order concurrent writes differently from read to read.",
  "causal-memory>pram":
    "PRAM is weaker: it preserves each process's order, but not dependencies between processes.",
  "causal-convergence>causal":
    "Causal is weaker: concurrent writes need not be ordered the same way everywhere.",
  "causal-convergence>monotonic-reads":
    "Monotonic reads is weaker: it looks at one reader and one key at a time.",
  "causal>read-your-writes":
    "Read your writes is weaker: it looks only at what a process reads of the keys that it has written itself.",
  "causal>monotonic-writes":
    "Monotonic writes is weaker: it looks at the writes of one process at a time, not at what that process has read.",
  "causal>writes-follow-reads":
    "Writes follow reads is weaker: it looks only at what a writer had read before it wrote.",
  "pram>read-your-writes":
    "Read your writes is weaker: it looks only at what a process reads of the keys that it has written itself.",
  "pram>monotonic-reads": "Monotonic reads is weaker: it looks at one reader and one key at a time.",
  "pram>monotonic-writes":
    "Monotonic writes is weaker: it looks only at reads made after a later write of the same process was observed.",
  "transactions.strict-serializable>transactions.serializable":
    "Serializable is weaker: its total order need not respect real-time order or process order.",
  "transactions.strict-serializable>transactions.prefix":
    "Prefix is weaker: a transaction may read a stale snapshot, as long as it includes the process's own transactions.",
  "transactions.serializable>transactions.snapshot-isolation":
    "Snapshot isolation is weaker: two transactions that each read what the other writes may both commit.",
  "transactions.serializable>transactions.repeatable-read":
    "Repeatable read is weaker: a repeated predicate read may return new rows (a phantom). A history has each scan as reads of its keys, so the two are equivalent here.",
  "transactions.snapshot-isolation>transactions.read-atomic":
    "Read atomic is weaker: a transaction may observe transactions from different times, as long as it sees all of the writes of each.",
  "transactions.repeatable-read>transactions.read-atomic":
    "Read atomic is weaker: what a transaction has read may be overwritten before it ends.",
  "transactions.prefix>transactions.causal":
    "Causal is weaker: two observers may see concurrent transactions in opposite orders.",
  "transactions.causal>transactions.read-atomic":
    "Read atomic is weaker: a transaction may be visible without the transactions that it observed.",
  "transactions.read-atomic>transactions.read-committed":
    "Read committed is weaker: a part of a transaction may be seen without the rest.",
  "transactions.read-committed>transactions.read-uncommitted":
    "Read uncommitted is weaker: what is read need not have been committed.",
};

const OLDER =
  "Without a common clock, a value is certainly older than a write when it is the initial one, or when the same process had written it before";
const NEWER = "Everything else counts as newer.";
const ALONE =
  "Each of the four session guarantees is checked separately: together they are weaker here than causal.";

/** For each session guarantee, the text that defines when one value counts as older than another. */
const SESSION_DEFINITIONS: Readonly<Record<string, string>> = {
  "read-your-writes": `${OLDER}. ${NEWER} ${ALONE}`,
  "monotonic-writes": `${OLDER}. ${NEWER} ${ALONE}`,
  "monotonic-reads": `${OLDER}. Reading a value again after reading a different one also counts as going backward. ${NEWER} ${ALONE}`,
  "writes-follow-reads": `${OLDER}. So is a value that the writer read before overwriting it. ${NEWER} ${ALONE}`,
};

/** Shows the minimal witness and its explanation, with buttons to view it in the run and copy it as a history. */
function WitnessSection({
  witness,
  why,
}: {
  readonly witness: ResolvedWitness;
  readonly why: string;
}): ReactNode {
  const data = useRun((state) => state.data);
  const nodes = useRun((state) => state.info?.nodes);
  if (data === undefined || witness.operations.length === 0) return <p className="model-why">{why}</p>;
  const { operations, culprit, keys, pattern } = witness;
  const callerOf = ({ node, process }: Operation): string =>
    `${nodes?.[node]?.name}${data.operations.hasMultipleProcesses(node) ? ` p${process}` : ""}`;
  const noun = operations[0]!.f === "txn" ? "transactions" : "operations";
  return (
    <section>
      <h3>
        Smallest witness: {operations.length} of {formatInteger(data.operations.all.length)} {noun},{" "}
        {keys === 1 ? "one key" : `${keys} keys`}
        {pattern !== undefined && findMapModel(pattern) === undefined && `, known as ${pattern}`}
      </h3>
      <WitnessDrawing witness={witness} callerOf={callerOf} />
      <p className="read model-why">{why}</p>
      <div className="model-go actions">
        {culprit !== undefined && (
          <OutlineButton onClick={() => show(witness, culprit)}>
            Show in the run at {formatSeconds(culprit.completeUs)} s
          </OutlineButton>
        )}
        <CopyButton text={witnessLines(witness, data)} itemName="witness" className="outline">
          Copy witness
        </CopyButton>
      </div>
    </section>
  );
}

/** Returns a time window that covers the witness with a margin on each side. */
function windowAround(
  operations: readonly Operation[],
  culprit: Operation,
): { fromUs: number; toUs: number } {
  const firstUs = Math.min(...operations.map(({ invokeUs }) => invokeUs));
  const marginUs = Math.max(5_000, (culprit.completeUs - firstUs) * 0.15);
  return { fromUs: firstUs - marginUs, toUs: culprit.completeUs + marginUs };
}

/** Navigates to the completion of the anomalous operation and highlights the witness. */
function show({ operations }: ResolvedWitness, culprit: Operation): void {
  leaveMapFor(() => {
    showWitness(operations.map(({ index }) => index));
    setView({ workspace: "run", tab: "space-time" });
    goToEvent(culprit.completeEvent, { kind: "operation", index: culprit.index });
    showWindow(windowAround(operations, culprit));
  });
}
