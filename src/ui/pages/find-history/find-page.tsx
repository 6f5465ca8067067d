import type { ReactNode } from "react";
import { levelsOf, type Family } from "../../../checkers/index.ts";
import type { HistorySearchResult } from "../../../experiments/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { WitnessDrawing } from "../../views/consistency-map/witness/witness-drawing.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import {
  findHash,
  decodeExamQuestion,
  questionHash,
  type FindUrlParams,
} from "../../shared/navigation/route.ts";
import {
  callerOf,
  formatExamQuestion,
  HistoryExplanation,
  historyLines,
  inlineModelTitle,
  operationLines,
  toPageWitness,
} from "./history-explanation.tsx";
import { useSearch } from "./use-search.ts";
import { ExperimentProgress } from "../../views/experiments/experiment-progress.tsx";
import { SitePage } from "../../views/site/site-page.tsx";
import { Form, LinkButton, OutlineButton, Select } from "../../shared/components/controls.tsx";
import "../../views/consistency-map/map.css";
import "./find.css";

const FAMILIES = [
  ["objects", "reads and writes"],
  ["transactions", "transactions"],
] as const satisfies readonly (readonly [Family, string])[];

/** The models shown if the URL specifies none. */
const DEFAULT_MODELS = {
  objects: { holds: "sequential", broken: "linearizable" },
  transactions: { holds: "snapshot-isolation", broken: "serializable" },
} as const satisfies Record<Family, unknown>;

const familyOf = (name: string | undefined): Family => (name === "transactions" ? "transactions" : "objects");

/** Finds the smallest history that satisfies one model and violates another, and can present it as an exam question. */
export function FindPage(urlParams: FindUrlParams): ReactNode {
  const props = decodeExamQuestion(urlParams);
  const isQuestion = urlParams.question !== undefined;
  const family = familyOf(props.family);
  const models = levelsOf(family).map(({ name, title }) => [name, title] as const);
  const modelOrDefault = (name: string | undefined, fallback: string): string =>
    models.find(([known]) => known === name)?.[0] ?? fallback;
  const holds = modelOrDefault(props.holds, DEFAULT_MODELS[family].holds);
  const broken = modelOrDefault(props.broken, DEFAULT_MODELS[family].broken);
  const search = useSearch({ family, holds, broken });
  const { found, progress } = search.results;
  const choose = (changes: Partial<FindUrlParams>): void => {
    location.hash = findHash({ family, holds, broken, ...changes });
  };
  return (
    <SitePage
      place="analyze"
      title={isQuestion ? "A question" : "Compare consistency models"}
      lead={
        !isQuestion && (
          <>
            Finds the smallest history that satisfies one consistency model and violates another, by trying
            all histories in order of size. <a href="#/exam">A series of exam questions</a> is generated from
            the results.
          </>
        )
      }
    >
      {!isQuestion && (
        <Form className="find-form fields actions">
          <label>
            A history of
            <Select
              value={family}
              options={FAMILIES}
              onChange={(name) => choose({ family: familyOf(name), ...DEFAULT_MODELS[familyOf(name)] })}
            />
          </label>
          <label>
            that satisfies
            <Select value={holds} options={models} onChange={(name) => choose({ holds: name })} />
          </label>
          <label>
            and violates
            <Select value={broken} options={models} onChange={(name) => choose({ broken: name })} />
          </label>
          <OutlineButton onClick={() => choose({ holds: broken, broken: holds })}>Swap</OutlineButton>
        </Form>
      )}
      {found === undefined ? (
        <ExperimentProgress experiment={search} runs={progress?.checked ?? 0} unit="candidate" />
      ) : found.kind === "found" ? (
        <FoundHistory key={`${holds} ${broken}`} {...{ found, family, holds, broken, isQuestion }} />
      ) : (
        <output>{explainNoResult(found, { family, holds, broken, isQuestion })}</output>
      )}
    </SitePage>
  );
}

interface Models {
  readonly family: Family;
  readonly holds: string;
  readonly broken: string;
  /** Whether to present the history as a question, with the answer hidden. */
  readonly isQuestion: boolean;
}

function explainNoResult(
  found: Exclude<HistorySearchResult, { kind: "found" }>,
  { family, holds, broken }: Models,
): string {
  if (found.kind === "implied") {
    return holds === broken
      ? "A history cannot both satisfy a model and violate it."
      : `There is none: every history that satisfies ${inlineModelTitle(family, holds)} satisfies ${inlineModelTitle(family, broken)} as well. Swap the two.`;
  }
  const checkedCount = formatInteger(found.checked);
  return found.kind === "none"
    ? `None of the ${checkedCount} histories of up to ${found.operations} reads and writes on two keys does both.`
    : `Nothing was found among ${checkedCount} histories; the search timed out at ${found.operations} reads and writes.`;
}

interface FoundProps {
  readonly found: Extract<HistorySearchResult, { kind: "found" }>;
}

function FoundHistory({ found, family, holds, broken, isQuestion }: FoundProps & Models): ReactNode {
  const urlParams = { family, holds, broken };
  const question = formatExamQuestion(family, holds, broken);
  return (
    <section className="find-found" aria-label="The history">
      <div className="find-drawing">
        <WitnessDrawing witness={toPageWitness(found, !isQuestion)} callerOf={callerOf} />
        {!isQuestion && (
          <p className="quiet xs">
            No smaller history exists: {formatInteger(found.checked)} histories were checked.
          </p>
        )}
        <div className="find-actions actions">
          <LinkButton href={(isQuestion ? findHash : questionHash)(urlParams)}>
            {isQuestion ? "Show the answer" : "As an exam question"}
          </LinkButton>
          <CopyButton className="outline" itemName="history" text={historyLines(found)}>
            Copy history
          </CopyButton>
          <CopyButton
            className="outline"
            itemName="operations as text"
            text={[...operationLines(found), "", question].join("\n")}
          >
            Copy question
          </CopyButton>
        </div>
      </div>
      <div className="find-result">
        {isQuestion ? (
          <p className="read">{question}</p>
        ) : (
          <HistoryExplanation {...{ found, family, holds, broken }} />
        )}
      </div>
    </section>
  );
}
