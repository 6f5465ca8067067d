import { ArrowUpIcon } from "lucide-react";
import type { ReactNode } from "react";
import { asRecord, isDeepEqual, isRecord } from "../../../base/index.ts";
import { declaredAt, keysAt, parseSettingValue, schemasAt, type JsonSchema } from "../../../session/index.ts";
import { REVEALING_SETTINGS, useIsUnsolvedExercise } from "../common/exercise-state.ts";
import { namesFor } from "../editor/names.ts";
import { literalsOf, useScenarioSchema } from "../editor/scenario-schema.ts";
import { useDrafts } from "./drafts.ts";
import { applyBuilderEdit, EditError } from "./edits.tsx";
import {
  mapAt,
  sectionOf,
  targetsOf,
  withChanges,
  withKey,
  withoutBlanks,
  withSettings,
  type Component,
  type Data,
} from "./systems.ts";
import { ConditionField, ValueField } from "./value-field.tsx";
import { CloseButton, Select, TextButton, ToolButton } from "../../shared/components/controls.tsx";

type Path = readonly (string | number)[];

/** The nested settings that define what a component does. The others are collapsed. */
const MAIN_KEYS = ["endpoints", "consumerGroups", "mix"];
/** The panel has other fields for these settings, until they are a map or a list. */
const ELSEWHERE = ["endpoints", "replicas", "nodes", "count"];
/** The options in which versions usually differ. The schema does not list them, because a version accepts any. */
const VERSION_KEYS = ["errorRate", "serviceTime", "concurrency", "maxInFlight"];

/**
 * Form for the maps and lists in a component's settings, generated from the schema. Some changes are valid only
 * together, such as a pool and the step that uses it, so a rejected change stays in the form until it is completed.
 */
export function SettingsTree({ data, component }: { data: Data; component: Component }): ReactNode {
  const root = useScenarioSchema();
  const { name, kind, settings } = component;
  const { shown, edited, setDrafts, clear } = useDrafts(settings);
  if (root === undefined) return null;
  const isApplied = (key: string): boolean => isDeepEqual(withoutBlanks(shown[key]), settings[key]);
  const change = (changes: Data): void => {
    setDrafts(changes);
    const complete = [...edited, ...Object.keys(changes)].map(
      (one) => [one, withoutBlanks(one in changes ? changes[one] : shown[one])] as const,
    );
    void applyBuilderEdit(
      "settings",
      (now) => withChanges(now, component, Object.fromEntries(complete)),
      `${name} changed`,
    );
  };
  const discard = (): void => {
    clear();
    void applyBuilderEdit("settings", (now) => now, "");
  };
  const path = [sectionOf(kind), name];
  const keys = keysAt(root, path, data).filter(
    (key) =>
      (!ELSEWHERE.includes(key) || typeof shown[key] === "object") &&
      (/^(calls|consumer)$/.test(key) || schemasAt(root, [...path, key], data).some(isNested)),
  );
  const add = (key: string): void =>
    change(
      // A load balancer has either `calls` or `routes`.
      key === "routes" && "calls" in shown
        ? { calls: undefined, routes: [{ to: shown["calls"] }] }
        : { [key]: blankOf(schemasAt(root, [...path, key], data)) },
    );
  const present = keys.filter((key) => key in shown);
  const form = { root, data: withSettings(data, component, shown) };
  const nodes = (isMain: boolean): ReactNode[] =>
    present
      .filter((key) => MAIN_KEYS.includes(key) === isMain)
      .map((key) => (
        <Setting
          {...form}
          key={key}
          path={[...path, key]}
          value={shown[key]}
          onChange={(value) => change({ [key]: value })}
        />
      ));
  return (
    <>
      {nodes(true)}
      <details className="all-settings">
        <summary>Nested settings</summary>
        {nodes(false)}
        <AddSelect
          label={`Add a setting to ${name}`}
          keys={keys.filter((key) => !present.includes(key))}
          onAdd={add}
        />
      </details>
      <EditError at="settings" />
      {!edited.every(isApplied) && <TextButton onClick={discard}>Discard this change</TextButton>}
    </>
  );
}

/** Form for the scenario's `controllers`. As in `SettingsTree`, a rejected change stays until it is completed. */
export function RulesTree({ data, isOpen = false }: { data: Data; isOpen?: boolean }): ReactNode {
  const root = useScenarioSchema();
  const { shown: drafted, setDrafts } = useDrafts(data);
  if (root === undefined) return null;
  const shown = drafted["controllers"];
  const change = (value: unknown): void => {
    setDrafts({ controllers: value });
    void applyBuilderEdit(
      "rules",
      (now) => withKey(now, "controllers", withoutBlanks(value)),
      "Rules changed",
    );
  };
  const rules = asRecord(shown);
  const setRule = (name: string, rule: unknown): void => {
    const next = withKey(rules, name, rule);
    change(Object.keys(next).length === 0 ? undefined : next);
  };
  const addRule = (): void => {
    let name = "on-call";
    for (let number = 2; name in rules; number++) name = `on-call-${number}`;
    const system = Object.keys(mapAt(data, "services")).at(-1) ?? "all";
    setRule(name, { when: "metric(availability) < 50%", delay: "5s", do: [{ restart: system }] });
  };
  return (
    <details className="all-settings" open={isOpen}>
      <summary>Rules</summary>
      {Object.entries(rules).map(([name, rule]) => (
        <Setting
          key={name}
          root={root}
          data={{ ...data, controllers: shown }}
          path={["controllers", name]}
          value={rule}
          onChange={(next) => setRule(name, next)}
        />
      ))}
      <EditError at="rules" />
      <TextButton onClick={addRule}>Add a rule</TextButton>
    </details>
  );
}

const isNested = ({ type }: JsonSchema): boolean => type === "object" || type === "array";
const isStep = ({ properties }: JsonSchema): boolean => properties?.["parallel"] !== undefined;
const isWait = ({ properties }: JsonSchema): boolean => properties?.["wait"] !== undefined;

/** Returns the value that a new setting starts with. Blank fields and empty lists are not applied. */
function blankOf(forms: readonly JsonSchema[]): unknown {
  const map = forms.find(({ type }) => type === "object");
  if (forms.some(isStep) || forms.some(isWait) || forms.every(({ type }) => type === "array")) return [];
  if (map === undefined || forms.some(({ title }) => title === TARGET)) return "";
  return Object.fromEntries((map.required ?? []).map((key) => [key, ""]));
}

/** The schema's title for a value that names what to call. */
const TARGET = "a system or endpoint";

/** A new step for each action. */
const NEW_STEPS: Data = {
  serviceTime: { serviceTime: "1ms" },
  call: { call: "" },
  parallel: { parallel: [] },
  update: { update: "" },
  steps: { steps: [] },
  saga: { saga: "", steps: [] },
};

/** Returns a new action of each kind that a rule can take. The first key of an action is its kind. */
function newActions(forms: readonly JsonSchema[]): Data {
  return Object.fromEntries(forms.map((form) => [Object.keys(form.properties!)[0]!, blankOf([form])]));
}

interface SettingProps {
  readonly root: JsonSchema;
  /** The scenario, with the draft of the form. */
  readonly data: Data;
  readonly path: Path;
  readonly value: unknown;
  /** Called with undefined to remove the setting. */
  readonly onChange: (value: unknown) => void;
  /** Defined for an item of a list, other than the first. */
  readonly onMoveUp?: (() => void) | undefined;
}

function Setting({ path, value: written, onChange, onMoveUp, ...form }: SettingProps): ReactNode {
  const { root, data } = form;
  const forms = schemasAt(root, path, data);
  const key = path.at(-1)!;
  const isHidden = useIsUnsolvedExercise() && REVEALING_SETTINGS.includes(path.join("."));
  if (isHidden) return null;
  const isAction = (at: Path): boolean => at[0] === "controllers" && at.length === 4 && at[2] === "do";
  const noun = isAction(path) ? "action" : forms.some(isStep) ? "step" : "item";
  const label = typeof key === "string" ? key : `${noun} ${key + 1}`;
  // A name is short for a step that calls it.
  const value = forms.some(isStep) && typeof written === "string" ? { call: written } : written;
  const tools = (
    <>
      {onMoveUp !== undefined && (
        <ToolButton aria-label={`Move ${label} up`} onClick={onMoveUp}>
          <ArrowUpIcon />
        </ToolButton>
      )}
      <CloseButton label={`Delete ${label}`} onClick={() => onChange(undefined)} />
    </>
  );
  const description = declaredAt(root, path, data)[0]?.description;
  if (typeof value !== "object" || value === null) {
    if (key === "when" || key === "rollbackIf")
      return (
        <ConditionField label={label} value={String(value)} commit={(text) => onChange(text || undefined)}>
          {tools}
        </ConditionField>
      );
    const choices = forms.flatMap((one) =>
      one.title === TARGET
        ? targetsOf(data)
        : [...literalsOf(one), ...namesFor(root, { path, data }, one).map(({ name }) => name)],
    );
    return (
      <ValueField
        {...{ label, description }}
        value={String(value)}
        choices={[...new Set(choices.map(String))]}
        commit={(text) => onChange(text === "" ? undefined : parseSettingValue(text))}
      >
        {tools}
      </ValueField>
    );
  }
  const list = Array.isArray(value) ? (value as readonly unknown[]) : undefined;
  // The last entry takes its map or list with it.
  const update = (next: object): void => onChange(Object.keys(next).length === 0 ? undefined : next);
  const takesSteps = forms.some(
    ({ type }) => type === "array" && schemasAt(root, [...path, 0], data).some(isStep),
  );
  const takesActions = isAction([...path, 0]);
  const newItems = takesActions ? newActions(schemasAt(root, [...path, 0], {})) : takesSteps && NEW_STEPS;
  const append = (item: unknown): void => update([...(list ?? [written]), item]);
  return (
    <fieldset className="settings-tree" aria-label={label}>
      <div className="settings-tree-head">
        <span title={description}>{label}</span>
        {isRecord(value) && (
          <AddSelect
            label={`Add a setting to ${label}`}
            keys={[...keysAt(root, path, data), ...(path.at(-2) === "versions" ? VERSION_KEYS : [])].filter(
              (one) => !(one in value),
            )}
            onAdd={(one) => update({ ...value, [one]: blankOf(schemasAt(root, [...path, one], data)) })}
          />
        )}
        {tools}
      </div>
      {isRecord(value) &&
        Object.entries(value).map(([one, part]) => (
          <Setting
            {...form}
            key={one}
            path={[...path, one]}
            value={part}
            onChange={(next) => update(withKey(value, one, next))}
          />
        ))}
      {list?.map((item, at) => (
        <Setting
          {...form}
          // An item has no identity other than its position.
          // oxlint-disable-next-line react/no-array-index-key
          key={at}
          path={[...path, at]}
          value={item}
          onChange={(next) => update(next === undefined ? list.toSpliced(at, 1) : list.with(at, next))}
          onMoveUp={at === 0 ? undefined : () => update(list.toSpliced(at - 1, 2, item, list[at - 1]))}
        />
      ))}
      {newItems ? (
        (list !== undefined || typeof key === "string") && (
          <AddSelect
            label={`Add ${takesActions ? "an action" : "a step"} to ${label}`}
            keys={Object.keys(newItems)}
            onAdd={(one) => append(newItems[one])}
          />
        )
      ) : list !== undefined ? (
        <TextButton onClick={() => append(blankOf(schemasAt(root, [...path, 0], data)))}>
          Add an item
        </TextButton>
      ) : (
        key !== "endpoints" &&
        forms.some(({ additionalProperties }) => typeof additionalProperties === "object") && (
          <ValueField
            key={Object.keys(value).length}
            label="add by name"
            value=""
            commit={(one) =>
              one in value ||
              update({
                ...value,
                [one]: blankOf(schemasAt(root, [...path, one], data)),
              })
            }
          />
        )
      )}
    </fieldset>
  );
}

function AddSelect({
  label,
  keys,
  onAdd,
}: {
  label: string;
  keys: string[];
  onAdd: (key: string) => void;
}): ReactNode {
  if (keys.length === 0) return null;
  return (
    <Select className="settings-add" aria-label={label} value="" options={keys} onChange={onAdd}>
      <option value="">{label.replace(/ to .*/, "")}</option>
    </Select>
  );
}
