import { Fragment, type ReactNode } from "react";
import type {
  ReportedOperation,
  ReportedWitness,
  CheckReport,
  ExpectedReadResult,
  WitnessOperation,
} from "../../../checkers/report/index.ts";
import { formatRelation } from "../consistency-map/relation-labels.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import {
  formatOperationLines,
  formatOperationTimes,
  fullValues,
  isWitnessOperation,
  isWrongRead,
  NO_WITNESS,
  witnessTransactionName,
} from "./drawn-operations.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { TextButton } from "../../shared/components/controls.tsx";

interface Props {
  readonly operation: ReportedOperation | WitnessOperation;
  readonly witness: ReportedWitness;
  readonly read: CheckReport["read"];
  readonly onSelect: (index: number) => void;
}

/** Shows an operation's location in the file, its timing, its full input and output, and the expected results. */
export function OperationDetails({ operation, witness, read, onSelect }: Props): ReactNode {
  const { caller, text, invokeIndex, completeIndex } = operation;
  const times = formatOperationTimes(operation, read.startUs);
  const isWitness = isWitnessOperation(operation);
  const expectedResults = isWitness ? (operation.expected ?? []) : [];
  const name = witnessTransactionName(witness, operation.index);
  const witnessIndex = witness.operations.findIndex(({ index }) => index === operation.index);
  const related = [
    ...witness.relations.flatMap(({ from, to, kind }) =>
      to === witnessIndex ? { title: "After", kind, other: from } : [],
    ),
    ...witness.relations.flatMap(({ from, to, kind }) =>
      from === witnessIndex ? { title: "Before", kind, other: to } : [],
    ),
  ];
  const uniqueKey = createUniqueKeys();
  return (
    <section className="operation-details" aria-label="The selected operation" aria-live="polite">
      <h3>{text}</h3>
      <p className="second">
        {name === undefined ? caller : `${name}, by ${caller}`}
        {OUTCOMES[operation.type]}
        {witnessIndex < 0 && witness !== NO_WITNESS && ", not in the witness"}
      </p>
      {expectedResults.length > 0 && (
        <ExpectedResults
          title={isWitness && isWrongRead(operation) ? "Expected result" : "It could have returned"}
          results={expectedResults}
          onSelect={onSelect}
        />
      )}
      <dl className="operation-facts">
        <dt>In the file</dt>
        <dd>{formatOperationLines(operation)}</dd>
        {invokeIndex !== undefined && (
          <>
            <dt>:index</dt>
            <dd>{completeIndex === undefined ? invokeIndex : `${invokeIndex} and ${completeIndex}`}</dd>
          </>
        )}
        {times !== undefined && (
          <>
            <dt>Time</dt>
            <dd>{times}</dd>
          </>
        )}
        {related.map(({ title, kind, other }) => {
          const { index, text: otherText } = witness.operations[other]!;
          return (
            <Fragment key={uniqueKey(other)}>
              <dt>{title}</dt>
              <dd>
                <TextButton onClick={() => onSelect(index)}>
                  {witnessTransactionName(witness, index) ?? otherText}
                </TextButton>{" "}
                <span className="quiet">{formatRelation(kind)}</span>
              </dd>
            </Fragment>
          );
        })}
      </dl>
      {isWitness &&
        fullValues(operation).map(([title, value]) => (
          <div key={title} className="whole-value">
            <p className="label">
              {title} <CopyButton text={value} itemName={`value, ${title.toLowerCase()}`} />
            </p>
            {/* Focusable so that a long value can be scrolled with the keyboard. */}
            {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex */}
            <pre tabIndex={0}>{value}</pre>
          </div>
        ))}
    </section>
  );
}

const OUTCOMES: Readonly<Record<ReportedOperation["type"], string>> = {
  ok: "",
  fail: ", failed: it did not take effect",
  info: ", unknown: it may have taken effect at any time",
};

interface ExpectedResultsProps {
  readonly title: string;
  readonly results: readonly ExpectedReadResult[];
  readonly onSelect: (index: number) => void;
}

function ExpectedResults({ title, results, onSelect }: ExpectedResultsProps): ReactNode {
  const byResult = Map.groupBy(results, ({ key, text }) => (key === undefined ? text : `${key} = ${text}`));
  return (
    <div className="right-answers">
      <h4>{title}</h4>
      <ul>
        {Array.from(byResult, ([answer, all]) => (
          <li key={answer}>
            <code className="strong">{answer}</code>{" "}
            {all.some(({ isGiven }) => isGiven === true) && <span className="quiet">actual result</span>}
            <ul>
              {all
                .filter(({ isRule }) => isRule !== true)
                .map(({ after }) => (
                  <li key={after?.index ?? -1}>
                    {after === undefined ? (
                      "the initial value"
                    ) : (
                      <>
                        after <TextButton onClick={() => onSelect(after.index)}>{after.text}</TextButton> by{" "}
                        {after.caller}, line {after.completeLine ?? after.invokeLine}
                      </>
                    )}
                  </li>
                ))}
            </ul>
          </li>
        ))}
      </ul>
    </div>
  );
}
