import { useMemo, type ReactNode } from "react";
import { dataOf } from "../../../session/index.ts";
import { useRun } from "../../run/state/run-store.ts";
import { select, useSelection } from "../../run/state/selection-store.ts";
import { ParameterSettings } from "../inspector/parameters/parameter-settings.tsx";
import { applyBuilderEdit, EditError } from "./edits.tsx";
import { PolicyPanel } from "./policy-panel.tsx";
import { componentsOf, hasEditableCalls, hasEndpoints, type Component } from "./systems.ts";
import { ValueField } from "./value-field.tsx";
import { connect, disconnect, removeComponent, renameComponent } from "./wiring.ts";
import "./build.css";

/** Edits the selected component's settings, name, dependencies, and call policy. */
export function ComponentPanel(): ReactNode {
  const text = useRun((state) => state.info?.text ?? "");
  const selection = useSelection((state) => state.selection);
  const selected = useRun(({ info }) =>
    selection.kind === "node"
      ? info?.nodes[selection.node]?.group
      : selection.kind === "group"
        ? selection.name
        : undefined,
  );
  const all = useMemo(() => componentsOf(dataOf(text)), [text]);
  const component =
    all.find(({ name }) => name === selected) ?? all.find(({ kind }) => kind === "service") ?? all[0];
  if (component === undefined) return null;
  const caller = component.calls.length > 0 ? component : callerOf(component, all);
  return (
    <>
      <select
        className="build-selected"
        aria-label="Component"
        value={component.name}
        onChange={(event) => select({ kind: "group", name: event.currentTarget.value })}
      >
        {all.map(({ name }) => (
          <option key={name}>{name}</option>
        ))}
      </select>
      <ParameterSettings component={component.name} />
      {caller !== undefined && <PolicyPanel key={`policy of ${caller.name}`} caller={caller} />}
      <Wiring key={component.name} component={component} all={all} />
    </>
  );
}

/** Returns the origin of the requests to a component. A load balancer only forwards them. */
function callerOf({ name }: Component, all: readonly Component[]): Component | undefined {
  const caller = all.find(({ calls }) => calls.includes(name));
  return caller === undefined || caller.kind !== "load-balancer" ? caller : callerOf(caller, all);
}

interface Props {
  readonly component: Component;
  readonly all: readonly Component[];
}

function Wiring({ component, all }: Props): ReactNode {
  const { name, kind, calls } = component;
  const others = all.filter((one) => one.kind !== "clients" && one.name !== name);
  const rename = async (next: string): Promise<void> => {
    if (next === "") return;
    const isDone = await applyBuilderEdit(
      "component",
      (data) => renameComponent(data, name, next),
      `${name} is now ${next}`,
    );
    if (isDone) select({ kind: "group", name: next });
  };
  const remove = async (): Promise<void> => {
    if (await applyBuilderEdit("component", (data) => removeComponent(data, name), `${name} removed`))
      select({ kind: "none" });
  };
  const wire = (to: string): void => {
    const isWired = calls.includes(to);
    void applyBuilderEdit(
      "component",
      (data) => (isWired ? disconnect(data, name, to) : connect(data, name, to)),
      `${name} ${isWired ? "no longer calls" : "calls"} ${to}`,
    );
  };
  return (
    <section className="build-component" aria-label={`${name} in the scenario`}>
      {hasEndpoints(component) && (
        <p className="quiet">
          The steps of its endpoints make the calls of {name}. Edit them in the scenario text.
        </p>
      )}
      {hasEditableCalls(kind) && !hasEndpoints(component) && others.length > 0 && (
        <fieldset className="build-calls actions">
          <legend>{name} calls</legend>
          {others.map(({ name: to }) => (
            <button
              key={to}
              type="button"
              className="small outline"
              aria-pressed={calls.includes(to)}
              disabled={calls.includes(to) && kind !== "service"}
              onClick={() => wire(to)}
            >
              {to}
            </button>
          ))}
        </fieldset>
      )}
      <ValueField label="name" value={name} commit={(next) => void rename(next)} />
      <button type="button" className="small outline" onClick={() => void remove()}>
        Remove {name}
      </button>
      <EditError at="component" />
    </section>
  );
}
