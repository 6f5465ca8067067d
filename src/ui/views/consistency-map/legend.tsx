import type { ReactNode } from "react";
import type { Family } from "../../../checkers/index.ts";
import type { ModelStates, Status } from "./model-states.ts";
import { StatusShape } from "./status-mark.tsx";

interface Props {
  readonly lit: ModelStates;
  readonly family: Family | undefined;
}

/** Explains the map's status icons. Lists "unknown" only if a model has that status. */
export function Legend({ lit, family }: Props): ReactNode {
  const hasUnknown = Object.values(lit).some(({ status }) => status === "unknown");
  return (
    <ul className="map-legend">
      <Entry status="holds" word="holds">
        no counterexample exists in this history
      </Entry>
      <Entry status="violated" word="violated">
        a witness was found; dashed: it follows from a weaker model
      </Entry>
      {hasUnknown && (
        <Entry status="unknown" word="unknown">
          no verdict within the budget
        </Entry>
      )}
      <Entry status="idle" word="not checked">
        {family === "transactions"
          ? "the history consists of transactions"
          : family === "objects"
            ? "the history has no transactions"
            : "it applies to other operations, or there is no verdict yet"}
      </Entry>
    </ul>
  );
}

function Entry({
  status,
  word,
  children,
}: {
  readonly status: Status;
  readonly word: string;
  readonly children: ReactNode;
}): ReactNode {
  return (
    <li>
      <StatusShape status={status} />
      <b>{word}</b>
      <span className="second">{children}</span>
    </li>
  );
}
