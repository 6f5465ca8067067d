import { Trash2Icon } from "lucide-react";
import { useMemo, type ReactNode } from "react";
import { dataOf } from "../../../session/index.ts";
import { useRun } from "../../run/state/run-store.ts";
import { select, useSelection } from "../../run/state/selection-store.ts";
import { openFaultMenu } from "../inject/fault-menu-store.ts";
import { ParameterSettings } from "../inspector/parameters/parameter-settings.tsx";
import { applyBuilderEdit, EditError, usePendingAdditions } from "./edits.tsx";
import { PolicyPanel } from "./policy-panel.tsx";
import { RulesTree, SettingsTree } from "./settings-tree.tsx";
import {
  componentsOf,
  endpointsOf,
  hasEditableCalls,
  mapAt,
  STORES,
  withStoreProgram,
  type Change,
  type Component,
} from "./systems.ts";
import { ValueField } from "./value-field.tsx";
import { addEndpoint, connect, disconnect, removeComponent, renameComponent } from "./wiring.ts";
import { Select, TextButton, ToolButton } from "../../shared/components/controls.tsx";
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
    all.find(({ name }) => name === selected) ??
    // A controller or a shard is edited with its system.
    all.findLast(({ name }) => selected?.startsWith(`${name}-`)) ??
    all.find(({ kind }) => kind === "service") ??
    all[0];
  if (usePendingAdditions() > 0) return <p>Adding the component…</p>;
  if (component === undefined) return null;
  const isRule = Object.hasOwn(mapAt(data, "controllers"), selected ?? "");
  const caller = callerOf(component, all);
  return (
    <>
      <Select
        className="build-selected"
        aria-label="Component"
        value={component.name}
        options={all.map(({ name }) => name)}
        onChange={(name) => select({ kind: "group", name })}
      />
      {isRule && <RulesTree data={data} isOpen />}
      <Wiring key={component.name} component={component} all={all} />
      <SettingsTree key={`settings of ${component.name}`} data={data} component={component} />
      {caller !== undefined && <PolicyPanel key={`policy of ${caller.name}`} caller={caller} />}
      {!isRule && <RulesTree data={data} />}
    </>
  );
}

/** Returns the component whose call policy matters to a component: itself if it makes calls, or else its caller. */
function callerOf(component: Component, all: readonly Component[]): Component | undefined {
  // A stream has a policy for each consumer group instead, and the `preset` of a load balancer brings its own.
  if (component.kind === "stream" || (component.kind === "load-balancer" && "preset" in component.settings))
    return undefined;
  if (component.calls.length > 0) return component;
  const find = (name: string): Component | undefined => {
    const caller = all.find(({ kind, calls }) => kind !== "stream" && calls.includes(name));
    return caller?.kind === "load-balancer" ? find(caller.name) : caller;
  };
  return find(component.name);
}

const apply = (change: Change, announcement: string): Promise<boolean> =>
  applyBuilderEdit("component", change, announcement);

function Wiring({ component, all }: { component: Component; all: readonly Component[] }): ReactNode {
  const { name, kind, calls } = component;
  const others = all.filter((one) => one.kind !== "clients" && one.kind !== "registry" && one.name !== name);
  const endpoints = endpointsOf(component);
  const rename = async (next: string): Promise<void> => {
    if (next === "") return;
    if (await apply((data) => renameComponent(data, name, next), `${name} is now ${next}`))
      select({ kind: "group", name: next });
  };
  const remove = async (): Promise<void> => {
    if (await apply((data, warn) => removeComponent(data, name, warn), `${name} removed`))
      select({ kind: "none" });
  };
  const setProgram = (program: string): void =>
    void apply((data, warn) => withStoreProgram(data, component, program, warn), `${name} runs ${program}`);
  const wire = (to: string): void => {
    if (calls.includes(to)) void apply((data) => disconnect(data, name, to), `${name} no longer calls ${to}`);
    else void apply((data, warn) => connect(data, name, to, warn), `${name} calls ${to}`);
  };
  return (
    <section className="build-component" aria-label={`${name} in the scenario`}>
      <ValueField label="name" value={name} commit={(next) => void rename(next)}>
        <ToolButton aria-label={`Remove ${name}`} title="Remove" onClick={() => void remove()}>
          <Trash2Icon />
        </ToolButton>
      </ValueField>
      {kind === "store" && (
        <label className="build-field">
          program
          <Select value={String(component.settings["program"])} options={STORES} onChange={setProgram} />
        </label>
      )}
      <ParameterSettings component={name} />
      {hasEditableCalls(kind) &&
        endpoints.length === 0 &&
        !("routes" in component.settings) &&
        others.length > 0 && (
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
          commit={(next) => void apply((data, warn) => addEndpoint(data, name, next, warn), `${next} added`)}
        />
      )}
      {kind !== "clients" && (
        <TextButton
          aria-haspopup="menu"
          onClick={({ currentTarget }) => openFaultMenu({ kind: "system", name }, currentTarget)}
        >
          Schedule an action or fault
        </TextButton>
      )}
      <EditError at="component" />
    </section>
  );
}
