import type { ReactNode } from "react";
import {
  findMapModel,
  MAP_MODELS,
  weakerOf,
  lowercaseTitle,
  type MapModel,
} from "../../../checkers/index.ts";
import { Button } from "../../shared/components/controls.tsx";
import type { MapProps } from "./map-drawing.tsx";
import { ModelPanel } from "./model-panel.tsx";
import { StatusMark } from "./status-mark.tsx";

interface Props extends MapProps {
  /**
   * Whether the list itself contains the details panel, below the selected model's row. If false, the page shows that
   * panel next to the list.
   */
  readonly hasPanel: boolean;
}

const SECTIONS = [
  { family: "objects", title: "Single operations, one key at a time" },
  { family: "end", title: "About the end of the run, not its order" },
  { family: "transactions", title: "Transactions, over many keys" },
] as const;

/** Lists the models in map order, for windows too narrow for the graph. */
export function MapList({ states, chosen, onChoose, hasPanel }: Props): ReactNode {
  // Families with checked models come first.
  const isChecked = ({ family }: { readonly family: MapModel["family"] }): boolean =>
    MAP_MODELS.some((model) => model.family === family && states[model.id]!.result !== undefined);
  const sections = [...SECTIONS].sort((a, b) => Number(isChecked(b)) - Number(isChecked(a)));
  const row = (model: MapModel): ReactNode => {
    const weaker = weakerOf(model.id).map((id) => lowercaseTitle(findMapModel(id)!.title));
    const { status, follows } = states[model.id]!;
    const isChosen = model.id === chosen;
    return (
      <li key={model.id} className={isChosen ? "chosen" : ""}>
        <Button
          className={`map-row ${status} ${follows === undefined ? "" : "follows"}`}
          data-model={model.id}
          aria-pressed={isChosen}
          onClick={() => onChoose(model.id)}
        >
          <span className="map-row-title">{model.title}</span>
          <StatusMark status={status} />
          {weaker.length > 0 && <span className="map-row-weaker xs quiet">above {weaker.join(", ")}</span>}
        </Button>
        {isChosen && hasPanel && <ModelPanel {...{ model, states, onChoose }} isInList />}
      </li>
    );
  };
  return sections.map(({ family, title }) => (
    <section key={family} className="map-list">
      <h3 className="label">{title}</h3>
      <ol>{MAP_MODELS.filter((model) => model.family === family).map(row)}</ol>
    </section>
  ));
}
