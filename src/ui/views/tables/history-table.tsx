import { CheckIcon, XIcon } from "lucide-react";
import { useMemo, useState, type MouseEvent, type ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { CheckMark } from "../../shared/components/check-mark.tsx";
import { Button } from "../../shared/components/controls.tsx";
import {
  formatClientOperation,
  Operations,
  outcomeAt,
  type Operation,
  type Outcome,
} from "../../../session/index.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useShownWitness, witnessIn } from "../../run/state/witness-store.ts";
import { useRun, useRunData } from "../../run/state/run-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { useSeenEvent } from "../../run/state/use-seen-event.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { operationFilter } from "./filters.ts";
import { useMatches } from "./use-matches.ts";
import { OUTCOME_LABELS } from "../common/outcome-labels.ts";
import { TableSearch, VirtualTable } from "./virtual-table.tsx";

/** Lists the client operations invoked so far with their outcomes, and highlights the witness of a violation. */
export function HistoryTable(): ReactNode {
  const { info, data } = useRunData();
  const [search, setSearch] = useState("");
  useRun((state) => state.version);
  const seenEvent = useSeenEvent();
  const all = data?.operations.all ?? NONE;
  const played = Operations.countUntil(all, seenEvent);
  const filter = useMemo(
    () => (info === undefined ? undefined : operationFilter(info, search)),
    [info, search],
  );
  // An outcome is known only once it has been played, so outcome filters are reevaluated as playback advances.
  const outcomesAt = filter === undefined || filter.outcomes.length === 0 ? Infinity : seenEvent;
  const isMatch = useMemo(() => {
    if (filter === undefined) return undefined;
    return (index: number): boolean => {
      const operation = all[index]!;
      const { outcomes } = filter;
      return filter.isMatch(operation) && outcomes.every((one) => one === outcomeAt(operation, outcomesAt));
    };
  }, [filter, all, outcomesAt]);
  const found = useMatches(isMatch, played);
  const selected = useSelection(({ selection }) => (selection.kind === "operation" ? selection.index : -1));
  const current = usePlayhead((state) => Operations.countUntil(all, state.event) - 1);
  const witness = useWitness();
  const shown = isMatch !== undefined ? -1 : selected >= 0 ? selected : current;
  const renderRow = (row: number): ReactNode => {
    const operation = all[found.at(row)];
    if (operation === undefined) return null;
    const { index } = operation;
    const [isSelected, isWitness] = [index === selected, witness.has(index)];
    return <HistoryRow key={index} event={seenEvent} {...{ operation, row, isSelected, isWitness }} />;
  };
  return (
    <div className="table-view pane">
      <div className="table-tools actions">
        <TableSearch noun="operation" example="c1 write x fail" found={found} onSearch={setSearch} />
        <Summary />
      </div>
      {played === 0 ? (
        <p className="table-empty">No client has invoked an operation yet.</p>
      ) : (
        <VirtualTable
          label="History"
          count={found.count}
          columns={["client", ["time (s)", "number"], "operation", "outcome", ["latency", "number wide"]]}
          {...{ shown, renderRow }}
        />
      )}
    </div>
  );
}

const NONE: readonly Operation[] = [];

/** Shows only the verdicts. The inspector has the explanations. */
function Summary(): ReactNode {
  const report = useRun((state) => state.report);
  const isHidden = useIsHidden("details");
  const withheld = useLesson(isWithheld) || isHidden;
  const historyChecks = report?.checks.filter((check) => !check.name.includes("/")) ?? [];
  if (withheld) return null;
  return historyChecks.map((check) => (
    <span key={`${check.name} ${check.why}`} className="table-verdict row">
      {check.label ?? check.name}: <CheckMark check={check} />
    </span>
  ));
}

interface RowProps {
  readonly operation: Operation;
  readonly row: number;
  readonly event: number;
  readonly isSelected: boolean;
  readonly isWitness: boolean;
}

function HistoryRow({ operation, row, event, isSelected, isWitness }: RowProps): ReactNode {
  const name = useRun((state) => state.info?.nodes[operation.node]?.name);
  const outcome = outcomeAt(operation, event);
  const { index, invokeEvent, completeEvent } = operation;
  const choose = (): void => goToEvent(invokeEvent, { kind: "operation", index });
  const goToCompletion = (click: MouseEvent): void => {
    click.stopPropagation();
    goToEvent(completeEvent, { kind: "operation", index });
  };
  return (
    <tr
      className={`${isSelected ? "selected" : ""} ${isWitness ? "witness" : ""}`}
      aria-rowindex={row + 2}
      aria-selected={isSelected}
      onClick={choose}
    >
      <td>{name}</td>
      <td className="number">{formatSeconds(operation.invokeUs)}</td>
      <td>
        <Button className="row-button" aria-pressed={isSelected} onClick={choose}>
          {formatClientOperation(operation, outcome)}
        </Button>
        {isWitness && <span className="witness-label strong">witness</span>}
      </td>
      <td className={`outcome-${outcome}`}>
        <span className="outcome-sign">{OUTCOME_ICONS[outcome]}</span>{" "}
        {outcome === "open" ? (
          OUTCOME_LABELS.open
        ) : (
          <Button className="row-button" title="Go to completion" onClick={goToCompletion}>
            {OUTCOME_LABELS[outcome]}
            {operation.error !== undefined && <span className="quiet"> {operation.error}</span>}
          </Button>
        )}
      </td>
      <td className="number wide">
        {outcome === "open" ? "" : formatTime(operation.completeUs - operation.invokeUs)}
      </td>
    </tr>
  );
}

/** Uses icons because the bundled font has no check mark or cross. The adjacent text conveys the same information. */
const OUTCOME_ICONS: Readonly<Record<Outcome, ReactNode>> = {
  ok: <CheckIcon />,
  fail: <XIcon />,
  info: <span aria-hidden="true">?</span>,
  open: <span aria-hidden="true">…</span>,
};

/** Returns the indexes of the operations in the witnesses of all violations. */
function useWitness(): ReadonlySet<number> {
  const report = useRun((state) => state.report);
  const data = useRun((state) => state.data);
  const isHidden = useIsHidden("details");
  const withheld = useLesson(isWithheld) || isHidden;
  const fromMap = useShownWitness((state) => witnessIn(state, data));
  return useMemo(() => {
    const entries = withheld ? [] : (report?.checks.flatMap((check) => check.witness ?? []) ?? []);
    return new Set([...entries.flatMap((entry) => data?.operations.ofEntry(entry)?.index ?? []), ...fromMap]);
  }, [report, data, withheld, fromMap]);
}
