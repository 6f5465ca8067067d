import { DropdownMenu, Popover } from "radix-ui";
import { Fragment, useId, useState, type ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { choicesFor, chooseFault } from "./choices.ts";
import { formatFaultTarget } from "./fault-entries.ts";
import {
  closeFaultForm,
  closeFaultMenu,
  openFaultForm,
  useFaultMenu,
  type FaultTarget,
} from "./fault-menu-store.ts";
import { menuContainer } from "./menu-container.ts";
import { formatFaultLabel } from "../../../base/index.ts";
import { recordOfFault, type Change } from "../../../session/index.ts";
import { edit } from "../../run/engine/run-edits.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { goToEvent, pauseAt } from "../../run/state/player.ts";
import { editForm, type FaultForm, type FormField, type Values } from "./fault-forms.ts";
import { Button, Form, Problem, Select, SubmitButton, TextInput } from "../../shared/components/controls.tsx";
import "./fault-menu.css";

/** Context menu for a node, link, message or fault plan marker. */
export function FaultMenu(): ReactNode {
  const { target, x, y, form } = useFaultMenu();
  if (form !== undefined) return <FaultFormPanel {...{ form, x, y }} />;
  if (target === undefined) return null;

  return (
    <DropdownMenu.Root open onOpenChange={(isOpen) => !isOpen && closeFaultMenu()} modal={false}>
      <DropdownMenu.Trigger asChild>
        <span className="fault-anchor" style={{ left: x, top: y }} aria-hidden="true" tabIndex={-1} />
      </DropdownMenu.Trigger>
      <DropdownMenu.Portal container={menuContainer()}>
        <DropdownMenu.Content
          className="menu"
          align="start"
          collisionPadding={8}
          onCloseAutoFocus={returnFocus}
        >
          {target.kind === "fault" ? (
            <PlanItems fault={target.fault} near={target.near ?? []} />
          ) : (
            <FaultItems target={target} />
          )}
        </DropdownMenu.Content>
      </DropdownMenu.Portal>
    </DropdownMenu.Root>
  );
}

/** Returns the focus to the element that opened the menu, unless the menu has opened a form. */
function returnFocus(event: Event): void {
  event.preventDefault();
  const { form, opener } = useFaultMenu.getState();
  if (form === undefined && (opener instanceof HTMLElement || opener instanceof SVGElement)) opener.focus();
}

function FaultItems({ target }: { readonly target: FaultTarget }): ReactNode {
  const names = runNow().info?.nodes.map((node) => node.name) ?? [];
  return (
    <>
      <DropdownMenu.Label className="menu-label label">
        {formatFaultTarget(target, names)} at {formatSeconds(playheadNow().timeUs)} s
      </DropdownMenu.Label>
      {choicesFor(target, names).map((group, index) => (
        <Fragment key={group[0]?.label}>
          {index > 0 && <DropdownMenu.Separator className="menu-line" />}
          {group.map((choice) => menuItem(choice.label, () => chooseFault(choice)))}
        </Fragment>
      ))}
    </>
  );
}

export function menuItem(
  label: string,
  onSelect: (event: Event) => void,
  key: string | number = label,
): ReactNode {
  return (
    <DropdownMenu.Item key={key} className="menu-item row" onSelect={onSelect}>
      {label}
    </DropdownMenu.Item>
  );
}

interface Props {
  readonly fault: number;
  readonly near: readonly number[];
}

/** Menu items that edit a scheduled fault. Each edit creates a branch and can be undone. */
function PlanItems({ fault, near }: Props): ReactNode {
  const planned = runNow().info?.faults.find(({ entry }) => entry === fault);
  if (planned === undefined) return null;
  const { atUs, yaml, disabled } = planned;
  const text = formatFaultLabel(planned.text);
  const nowUs = Math.ceil(playheadNow().timeUs);

  const applyChange = (change: Change, successMessage: string): void =>
    void edit(change).then((errors) => announce(errors[0]?.problem ?? successMessage));
  return (
    <>
      <DropdownMenu.Label className="menu-label label">
        {text} at {formatSeconds(atUs)} s{disabled ? ", disabled" : ""}
      </DropdownMenu.Label>
      {yaml !== undefined && menuItem("Edit…", () => openFaultForm(editForm(fault, atUs, yaml)))}
      {nowUs !== atUs &&
        menuItem(`Move to the playhead, ${formatSeconds(nowUs)} s`, () =>
          applyChange({ do: "fault-time", fault, atUs: nowUs }, `Moved to ${formatSeconds(nowUs)} seconds`),
        )}
      {menuItem("Go to this time", () => goToFault(atUs))}
      <DropdownMenu.Separator className="menu-line" />
      {menuItem(disabled ? "Enable" : "Disable", () =>
        applyChange(
          { do: "fault-mute", fault, muted: !disabled },
          disabled ? `${text} is enabled` : `${text} is disabled`,
        ),
      )}
      {menuItem("Delete", () => applyChange({ do: "fault-delete", fault }, `${text} is deleted`))}
      {near.length > 0 && <OverlappingFaultItems fault={fault} near={near} />}
    </>
  );
}

/** Lists the faults whose markers overlap this one. Selecting one switches the menu to that fault. */
function OverlappingFaultItems({ fault, near }: Props): ReactNode {
  const faults = runNow().info?.faults ?? [];
  const switchTo = (event: Event, other: number): void => {
    event.preventDefault();
    const others = [fault, ...near].filter((entry) => entry !== other);
    useFaultMenu.setState({ target: { kind: "fault", fault: other, near: others } });
  };
  return (
    <>
      <DropdownMenu.Separator className="menu-line" />
      <DropdownMenu.Label className="menu-label label">Also here</DropdownMenu.Label>
      {near.map((other) => {
        const planned = faults.find(({ entry }) => entry === other);
        if (planned === undefined) return null;
        const label = `${formatFaultLabel(planned.text)} at ${formatSeconds(planned.atUs)} s`;
        return menuItem(label, (event) => switchTo(event, other), other);
      })}
    </>
  );
}

/** Seeks to the fault's event, or to its scheduled time if the fault is disabled or not yet simulated. */
function goToFault(atUs: number): void {
  const columns = runNow().data?.columns;
  const record = columns === undefined ? -1 : recordOfFault(columns, atUs);
  if (record >= 0) goToEvent(record);
  else pauseAt(atUs);
}

/** Shows a fault form at the menu's position. If the engine rejects the input, the form shows the error. */
function FaultFormPanel({ form, x, y }: { form: FaultForm; x: number; y: number }): ReactNode {
  return (
    <Popover.Root open onOpenChange={(isOpen) => !isOpen && closeFaultForm()}>
      <Popover.Anchor asChild>
        <span className="fault-anchor" style={{ left: x, top: y }} aria-hidden="true" />
      </Popover.Anchor>
      <Popover.Portal>
        <Popover.Content
          className="popover fault-form"
          align="start"
          collisionPadding={8}
          aria-label={form.title}
          onCloseAutoFocus={returnFocus}
        >
          <Fields key={form.title} form={form} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}

function Fields({ form }: { readonly form: FaultForm }): ReactNode {
  const id = useId();
  const [values, setValues] = useState<Values>(() =>
    Object.fromEntries(form.fields.map(({ name, value }) => [name, value])),
  );
  const [problem, setProblem] = useState("");
  const [isBusy, setBusy] = useState(false);
  const fields = form.fields.filter(({ only }) => only === undefined || only.includes(values["what"] ?? ""));
  const submit = (): void => {
    setBusy(true);
    void send(form, values).then((error) => {
      setBusy(false);
      setProblem(error);
      if (error !== "") return;
      announce(`${form.title}: done`);
      closeFaultForm();
    });
  };
  return (
    <Form onSubmit={submit}>
      <h2>{form.title}</h2>
      {fields.map((field) => (
        <Field
          key={field.name}
          id={`${id} ${field.name}`}
          field={field}
          value={values[field.name] ?? ""}
          onChange={(value) => setValues({ ...values, [field.name]: value })}
        />
      ))}
      <Problem text={problem} />
      <p className="fault-form-ends actions">
        <SubmitButton disabled={isBusy}>{form.submitLabel}</SubmitButton>
        <Button onClick={closeFaultForm}>Cancel</Button>
      </p>
    </Form>
  );
}

interface FieldProps {
  readonly id: string;
  readonly field: FormField;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

function Field({ id, field, value, onChange }: FieldProps): ReactNode {
  const { label, choices, hint, isCode } = field;
  return (
    <div className={isCode === true ? "fault-field code" : "fault-field"}>
      <label htmlFor={id}>{label}</label>
      {choices === undefined ? (
        <TextInput
          id={id}
          className={isCode === true ? "mono" : ""}
          value={value}
          aria-describedby={hint === undefined ? undefined : `${id} hint`}
          onChange={onChange}
        />
      ) : (
        <Select {...{ id, value, onChange }} options={choices} />
      )}
      {hint !== undefined && (
        <span id={`${id} hint`} className="quiet">
          {hint}
        </span>
      )}
    </div>
  );
}

/** Applies the form's edits in order. Returns the first error message, or an empty string on success. */
async function send(form: FaultForm, values: Values): Promise<string> {
  const changes = form.toChanges(values);
  if (!changes.ok) return changes.error;
  for (const change of changes.value) {
    const [first] = await edit(change, false);
    if (first === undefined) continue;
    const accepted = first.accepted === undefined ? "" : `; expected: ${first.accepted.join(", ")}`;
    return `${first.problem}${accepted}`;
  }
  return "";
}
