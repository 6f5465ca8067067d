import { useId, useState, type ReactNode } from "react";
import { capitalize } from "../../../base/index.ts";
import type { ParamInfo, RunInfo } from "../../../session/index.ts";
import { edit } from "../../run/engine/run-edits.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { sliderOf, type ParameterSlider } from "../inspector/parameters/parameter-scale.ts";
import { Button, OutlineButton, Select, TextButton } from "../../shared/components/controls.tsx";
import { differsFromLesson, showLessonRun, varyLessonRun } from "../common/lesson-run.ts";
import { Markdown } from "./markdown.tsx";
import { reopenPair } from "./open-pair.ts";

type Settings = RunInfo["set"];
type ThingToTry = RunInfo["claimsElsewhere"][number];

const MAX_CONTROLS = 3;

/**
 * Chooses the controls of the Try step: the first three parameters with plain values, and a button for each claim whose
 * settings those parameters cannot produce.
 */
export function chooseControls({ params, thingsToTry = [] }: Pick<RunInfo, "params" | "thingsToTry">): {
  readonly knobs: readonly ParamInfo[];
  readonly buttons: readonly ThingToTry[];
} {
  const knobs = params
    .filter(
      (param) => param.choices?.every((choice) => !/^[{[]/.test(choice)) ?? sliderOf(param) !== undefined,
    )
    .slice(0, MAX_CONTROLS);
  const isReachable = ([name, value]: Settings[number]): boolean =>
    knobs.some(
      (knob) => (knob.name === name || knob.path === name) && knob.choices?.includes(value) === true,
    );
  return { knobs, buttons: thingsToTry.filter(({ set }) => !set.every(isReachable)) };
}

/** Shows the step's text and its controls. A change runs the scenario again, up to the same time. */
export function TryStep({ text }: { readonly text: string }): ReactNode {
  const info = useRun((state) => state.info);
  const claims = useRun((state) => state.report?.claims);
  const disabled = useLesson((state) => state.isOpening);
  const [problem, setProblem] = useState("");
  if (info === undefined) return null;
  const { params, pair, thingsToTry = [] } = info;
  // A text that links to claims has chosen its own controls.
  const { knobs, buttons } = text.includes("](claim:") ? { knobs: [], buttons: [] } : chooseControls(info);
  // An unedited pair takes the settings as overrides, which change both sides at once and keep the URL readable.
  const usesOverrides = pair !== undefined && info.branch === 0;
  const run = (settings: Settings): void =>
    usesOverrides ? void reopenPair(() => settings) : varyLessonRun(settings);
  const change = (name: string, value: string): void => {
    if (usesOverrides) void reopenPair((set) => [...set.filter(([other]) => other !== name), [name, value]]);
    else
      void edit({ do: "set", path: name, value }, false).then(([first]) => setProblem(first?.problem ?? ""));
  };
  // A claim describes this run only if it has the claim's settings and no other changes.
  const isConfirmed = ({ description }: ThingToTry): boolean =>
    claims?.some(
      (claim) =>
        claim.description === description && claim.verdict === "valid" && claim.isForOtherSettings !== true,
    ) === true;
  const findings = thingsToTry.filter((thing) => !buttons.includes(thing) && isConfirmed(thing));
  const propsFor = (thing: ThingToTry) => ({
    disabled,
    "aria-pressed": isConfirmed(thing),
    onClick: () => run(thing.set),
  });
  const renderClaimButton = (quote: string, label: ReactNode): ReactNode => {
    const thing = thingsToTry.find(({ description }) => description.includes(quote));
    if (thing === undefined) return undefined;
    return (
      <Button className="value-to-try" {...propsFor(thing)}>
        {label}
      </Button>
    );
  };
  return (
    <>
      <Markdown
        text={text}
        codeToTry={(code) => renderValueButton(params, code, (name, value) => run([[name, value]]), disabled)}
        claimToTry={renderClaimButton}
      />
      <section className="lesson-note lesson-try" aria-label="Things to try">
        {knobs.map((param) => (
          <Knob
            key={param.name}
            param={param}
            disabled={disabled}
            onChange={(value) => change(param.name, value)}
          />
        ))}
        {problem !== "" && <p role="alert">{problem}</p>}
        <output>{findings.map(({ description }) => description).join(" ")}</output>
        {buttons.map((thing) => (
          <OutlineButton key={JSON.stringify(thing)} {...propsFor(thing)}>
            {thing.description}
          </OutlineButton>
        ))}
        {differsFromLesson(info) && (
          <TextButton className="second" disabled={disabled} onClick={() => void showLessonRun()}>
            Reset
          </TextButton>
        )}
      </section>
    </>
  );
}

interface KnobProps {
  readonly param: ParamInfo;
  readonly disabled: boolean;
  readonly onChange: (value: string) => void;
}

/** Shows a slider for a quantity, and a drop-down list for other choices. */
function Knob({ param, disabled, onChange }: KnobProps): ReactNode {
  const id = useId();
  const [dragged, setDragged] = useState<{ readonly from: string; readonly to: string }>();
  const value = dragged?.from === param.value ? dragged.to : param.value;
  const slider = sliderFor(param);
  const choices = [...new Set([...(param.choices ?? []), param.value])];
  const release = (): void => {
    if (value !== param.value) onChange(value);
  };
  if (dragged !== undefined && dragged.from !== param.value) setDragged(undefined);
  return (
    <div className="knob">
      <label htmlFor={id}>{labelOf(param)}</label>
      {slider === undefined ? (
        <Select
          id={id}
          disabled={disabled}
          value={value}
          onChange={onChange}
          options={choices.map((choice) => [choice, formatValue(choice)])}
        />
      ) : (
        <>
          <b aria-hidden="true">{formatValue(value)}</b>
          <input
            id={id}
            type="range"
            disabled={disabled}
            min={0}
            max={slider.steps}
            value={slider.toStep(value)}
            aria-valuetext={formatValue(value)}
            onChange={(event) =>
              setDragged({ from: param.value, to: slider.fromStep(event.currentTarget.valueAsNumber) })
            }
            onPointerUp={release}
            onKeyUp={release}
            onBlur={release}
          />
        </>
      )}
    </div>
  );
}

function sliderFor(param: ParamInfo): ParameterSlider | undefined {
  const { choices, value } = param;
  if (choices === undefined) return sliderOf(param);
  if (
    choices.length < 3 ||
    !choices.includes(value) ||
    !choices.every((choice) => /^\d|^unlimited$/.test(choice))
  )
    return undefined;
  return {
    steps: choices.length - 1,
    toStep: (text) => choices.indexOf(text),
    fromStep: (step) => choices[step]!,
  };
}

/**
 * Renders a value in the step's text as a button that runs the scenario with it. Returns undefined unless exactly one
 * parameter offers that value.
 */
export function renderValueButton(
  params: readonly ParamInfo[],
  value: string,
  onChange: (name: string, value: string) => void,
  disabled = false,
): ReactNode {
  const [param, ...others] = params.filter(({ choices }) => choices?.includes(value) === true);
  if (param === undefined || others.length > 0) return undefined;
  return (
    <Button
      className="value-to-try"
      title={`${labelOf(param)}: ${formatValue(value)}`}
      aria-pressed={param.value === value}
      disabled={disabled}
      onClick={() => onChange(param.name, value)}
    >
      {formatValue(value)}
    </Button>
  );
}

function labelOf({ name, label }: ParamInfo): string {
  return capitalize(label ?? name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`));
}

function formatValue(value: string): string {
  if (value === "true" || value === "false") return value === "true" ? "on" : "off";
  return value === ""
    ? "not set"
    : value.replaceAll(/(\d)(us|ms|s|min|h|ppm)\b/g, "$1\u00A0$2").replace("..", " to ");
}
