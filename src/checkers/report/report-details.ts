import { measureStaleness, worstLevelVerdict, type AnyModel, type Initial } from "../index.ts";
import type { LocatedEntry, Operation } from "../../history/index.ts";
import type { CheckOutcome } from "./run-checks.ts";
import { reportConvergence, reportElements } from "./elements.ts";
import type { ReportedOccurrence, CheckReport } from "./check-report.ts";
import { countObjectViolations, type FoundOccurrence } from "./occurrences.ts";
import { locateOperation } from "./locate-operation.ts";
import { isRegisterLike } from "./check-options.ts";
import { reportStaleness } from "./staleness.ts";

interface CheckedHistory {
  readonly operations: readonly Operation[];
  readonly entries: readonly LocatedEntry[];
  readonly model: AnyModel;
  readonly initial: Initial;
}

/**
 * Computes the parts of a report other than the verdicts: violation counts, staleness, set elements and convergence.
 */
export function computeReportDetails(
  { levels, linearization, limits }: CheckOutcome,
  { operations, entries, model, initial }: CheckedHistory,
): Pick<CheckReport, "occurrences" | "staleness" | "elements" | "convergence"> {
  const locate = (operation: Operation): ReturnType<typeof locateOperation> =>
    locateOperation(operation, entries);
  const toReported = ({ first, last, ...rest }: FoundOccurrence): ReportedOccurrence => ({
    ...rest,
    first: locate(first),
    ...(last === undefined || last === first ? {} : { last: locate(last) }),
  });
  if (levels.family === "transactions")
    return {
      occurrences: (levels.occurrences ?? []).map(({ name, count, first, last }) =>
        toReported({ name, count, first, last }),
      ),
    };
  const measured = isRegisterLike(model) ? measureStaleness(operations, initial) : [];
  const isTimed = operations.every(({ invokeUs }) => invokeUs !== undefined);
  const staleness = reportStaleness(measured, isTimed);
  const convergence = reportConvergence(operations, locate);
  const isInvalid = worstLevelVerdict(levels) === "invalid";
  const violated = { operations, measured, model, initial, linearization, limits };
  return {
    occurrences: isInvalid ? countObjectViolations(violated).map(toReported) : [],
    ...(staleness === undefined ? {} : { staleness }),
    ...(model.isSetRead !== undefined || model.elementOf !== undefined
      ? { elements: reportElements(operations, locate) }
      : {}),
    ...(convergence === undefined ? {} : { convergence }),
  };
}
