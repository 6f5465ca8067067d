import { Trash2Icon } from "lucide-react";
import { useMemo, type ReactNode } from "react";
import { dataOf } from "../../../session/index.ts";
import { useRun } from "../../run/state/run-store.ts";
import { select, useSelection } from "../../run/state/selection-store.ts";
import { ParameterSettings } from "../inspector/parameters/parameter-settings.tsx";
import { Select, ToolButton } from "../../shared/components/controls.tsx";
import { applyBuilderEdit, EditError } from "./edits.tsx";
import { PolicyPanel } from "./policy-panel.tsx";
import { SettingsTree } from "./settings-tree.tsx";
import { componentsOf, endpointsOf, hasEditableCalls, type Component } from "./systems.ts";
import { ValueField } from "./value-field.tsx";
import { addEndpoint, connect, disconnect, removeComponent, renameComponent } from "./wiring.ts";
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
  const data = useMemo(() => dataOf(text), [text]);
  const all = useMemo(() => componentsOf(data), [data]);
  const component =
    all.find(({ name }) => name === selected) ?? all.find(({ kind }) => kind === "service") ?? all[0];
  if (component === undefined) return null;
  const caller = callerOf(component, all);
  return (
    <>
      <Select
        className="build-selected"
        aria-label="Component"
        value={component.name}
        onChange={(name) => select({ kind: "group", name })}
        options={all.map(({ name }) => name)}
      />
      <Wiring key={component.name} component={component} all={all}>
        <ParameterSettings component={component.name} />
      </Wiring>
      <SettingsTree key={`settings of ${component.name}`} data={data} component={component} />
      {caller !== undefined && <PolicyPanel key={`policy of ${caller.name}`} caller={caller} />}
    </>
  );
}

/** Returns the component whose call policy matters to a component: itself if it makes calls, or else its caller. */
function callerOf(component: Component, all: readonly Component[]): Component | undefined {
  // A stream has a policy for each consumer group instead.
  if (component.kind === "stream") return undefined;
  if (component.calls.length > 0) return component;
  const find = (name: string): Component | undefined => {
    const caller = all.find(({ kind, calls }) => kind !== "stream" && calls.includes(name));
    return caller?.kind === "load-balancer" ? find(caller.name) : caller;
  };
  return find(component.name);
}

interface Props {
  readonly component: Component;
  readonly all: readonly Component[];
  readonly children: ReactNode;
}

function Wiring({ component, all, children }: Props): ReactNode {
  const { name, kind, calls } = component;
  const others = all.filter((one) => one.kind !== "clients" && one.name !== name);
  const endpoints = endpointsOf(component);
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
      <ValueField label="name" value={name} commit={(next) => void rename(next)}>
        <ToolButton aria-label={`Remove ${name}`} title="Remove" onClick={() => void remove()}>
          <Trash2Icon />
        </ToolButton>
      </ValueField>
      {children}
      {hasEditableCalls(kind) && endpoints.length === 0 && others.length > 0 && (
        <fieldset className="build-calls actions">
          <legend>{name} calls</legend>
          {others.map(({ name: to }) => (
            <ToolButton
              key={to}
              className="outline"
              aria-pressed={calls.includes(to)}
              disabled={calls.includes(to) && kind !== "service" && calls.length === 1}
              onClick={() => wire(to)}
            >
              {to}
            </ToolButton>
          ))}
        </fieldset>
      )}
      {kind === "service" && (
        <ValueField
          key={endpoints.length}
          label="new endpoint"
          value=""
          defaultValue="name"
          commit={(next) =>
            void applyBuilderEdit("component", (data) => addEndpoint(data, component, next), `${next} added`)
          }
        />
      )}
      <EditError at="component" />
    </section>
  );
}
