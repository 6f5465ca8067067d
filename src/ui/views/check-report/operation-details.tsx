import type { ReactNode } from "react";
import { addToGroup } from "../../../base/index.ts";
import type {
  JudgedOperation,
  JudgedWitness,
  Judgement,
  RightAnswer,
  WitnessOperation,
} from "../../../judge/index.ts";
import { relationWords } from "../consistency-map/relation-words.ts";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { nameIn, NO_WITNESS } from "./drawn-operations.ts";
import { fullValues, isWitnessOperation, isWrongRead, linesText, timesText } from "./operation-words.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

interface Props {
  readonly operation: JudgedOperation | WitnessOperation;
  readonly witness: JudgedWitness;
  readonly read: Judgement["read"];
  readonly onSelect: (index: number) => void;
}

/** Shows an operation's location in the file, its timing, its full input and output, and the expected results. */
export function OperationDetails({ operation, witness, read, onSelect }: Props): ReactNode {
  const { caller, text, invokeIndex, completeIndex } = operation;
  const times = timesText(operation, read.startUs);
  const isWitness = isWitnessOperation(operation);
  const answers = isWitness ? (operation.expected ?? []) : [];
  const name = nameIn(witness, operation.index);
  const place = witness.operations.findIndex(({ index }) => index === operation.index);
  const before = witness.relations.filter(({ to }) => to === place);
  const after = witness.relations.filter(({ from }) => from === place);
  const uniqueKey = createUniqueKeys();
  return (
    <section className="operation-details" aria-label="The selected operation" aria-live="polite">
      <h3>{text}</h3>
      <p className="second">
        {name === undefined ? caller : `${name}, by ${caller}`}
        {OUTCOMES[operation.type]}
        {place < 0 && witness !== NO_WITNESS && ", beside the witness"}
      </p>
      {answers.length > 0 && (
        <RightAnswers
          title={isWitness && isWrongRead(operation) ? "Right would have been" : "It could have returned"}
          answers={answers}
          onSelect={onSelect}
        />
      )}
      <dl className="operation-facts">
        <dt>In the file</dt>
        <dd>{linesText(operation)}</dd>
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
        {before.map(({ from, kind }) => (
          <Neighbour
            key={uniqueKey(`${from} ${kind}`)}
            title="After"
            kind={kind}
            one={witness.operations[from]!}
            witness={witness}
            onSelect={onSelect}
          />
        ))}
        {after.map(({ to, kind }) => (
          <Neighbour
            key={uniqueKey(`${to} ${kind}`)}
            title="Before"
            kind={kind}
            one={witness.operations[to]!}
            witness={witness}
            onSelect={onSelect}
          />
        ))}
      </dl>
      {isWitness &&
        fullValues(operation).map(([title, value]) => (
          <div key={title} className="whole-value">
            <p className="label">
              {title} <CopyButton text={value} what={`value, ${title.toLowerCase()}`} />
            </p>
            {/* Focusable so that a long value can be scrolled with the keyboard. */}
            {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex */}
            <pre tabIndex={0}>{value}</pre>
          </div>
        ))}
    </section>
  );
}

const OUTCOMES: Readonly<Record<JudgedOperation["type"], string>> = {
  ok: "",
  fail: ", failed: it did not take effect",
  info: ", unknown: it may have taken effect at any time",
};

interface AnswersProps {
  readonly title: string;
  readonly answers: readonly RightAnswer[];
  readonly onSelect: (index: number) => void;
}

function RightAnswers({ title, answers, onSelect }: AnswersProps): ReactNode {
  const byAnswer = new Map<string, RightAnswer[]>();
  for (const answer of answers) {
    const { key, text } = answer;
    const name = key === undefined ? text : `${key} = ${text}`;
    addToGroup(byAnswer, name, answer);
  }
  return (
    <div className="right-answers">
      <h4>{title}</h4>
      <ul>
        {Array.from(byAnswer, ([answer, all]) => (
          <li key={answer}>
            <code className="strong">{answer}</code>{" "}
            {all.some(({ isGiven }) => isGiven === true) && <span className="quiet">as it did</span>}
            <ul>
              {all
                .filter(({ isRule }) => isRule !== true)
                .map(({ after }) => (
                  <li key={after?.index ?? -1}>
                    {after === undefined ? (
                      "the initial value"
                    ) : (
                      <After operation={after} onSelect={onSelect} />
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

interface AfterProps {
  readonly operation: JudgedOperation;
  readonly onSelect: (index: number) => void;
}

function After({ operation, onSelect }: AfterProps): ReactNode {
  const { index, text, caller, completeLine, invokeLine } = operation;
  return (
    <>
      after{" "}
      <button type="button" className="textual" onClick={() => onSelect(index)}>
        {text}
      </button>{" "}
      by {caller}, line {completeLine ?? invokeLine}
    </>
  );
}

interface NeighbourProps {
  readonly title: string;
  readonly kind: string;
  readonly one: WitnessOperation;
  readonly witness: JudgedWitness;
  readonly onSelect: (index: number) => void;
}

function Neighbour({ title, kind, one, witness, onSelect }: NeighbourProps): ReactNode {
  return (
    <>
      <dt>{title}</dt>
      <dd>
        <button type="button" className="textual" onClick={() => onSelect(one.index)}>
          {nameIn(witness, one.index) ?? one.text}
        </button>{" "}
        <span className="quiet">{relationWords(kind)}</span>
      </dd>
    </>
  );
}
