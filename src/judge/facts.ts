import { measureStaleness, worstOf, type AnyModel, type Initial } from "../checkers/index.ts";
import type { LocatedEntry, Operation } from "../history/index.ts";
import type { Answer } from "./answer-question.ts";
import { reportConvergence, reportElements } from "./elements.ts";
import type { JudgedOccurrence, Judgement } from "./judgement.ts";
import { countInObjects, type FoundOccurrence } from "./occurrences.ts";
import { placeOperation } from "./place-operations.ts";
import { holdsOneValue } from "./question.ts";
import { reportStaleness } from "./staleness.ts";

interface Judged {
  readonly operations: readonly Operation[];
  readonly entries: readonly LocatedEntry[];
  readonly model: AnyModel;
  readonly initial: Initial;
}

/**
 * Computes the parts of a report other than the verdicts: violation counts, staleness, set elements and convergence.
 */
export function findFacts(
  { levels, linearization, limits }: Answer,
  { operations, entries, model, initial }: Judged,
): Pick<Judgement, "occurrences" | "staleness" | "elements" | "convergence"> {
  const place = (operation: Operation): ReturnType<typeof placeOperation> =>
    placeOperation(operation, entries);
  const toJudged = ({ first, last, ...rest }: FoundOccurrence): JudgedOccurrence => ({
    ...rest,
    first: place(first),
    ...(last === undefined || last === first ? {} : { last: place(last) }),
  });
  if (levels.family === "transactions")
    return {
      occurrences: (levels.occurrences ?? []).map(({ name, count, first, last }) =>
        toJudged({ name, count, first, last }),
      ),
    };
  const measured = holdsOneValue(model) ? measureStaleness(operations, initial) : [];
  const isTimed = operations.every(({ invokeUs }) => invokeUs !== undefined);
  const staleness = reportStaleness(measured, isTimed);
  const convergence = reportConvergence(operations, place);
  const isInvalid = worstOf(levels) === "invalid";
  const violated = { operations, measured, model, initial, linearization, limits };
  return {
    occurrences: isInvalid ? countInObjects(violated).map(toJudged) : [],
    ...(staleness === undefined ? {} : { staleness }),
    ...(model.isSetRead !== undefined || model.elementOf !== undefined
      ? { elements: reportElements(operations, place) }
      : {}),
    ...(convergence === undefined ? {} : { convergence }),
  };
}
