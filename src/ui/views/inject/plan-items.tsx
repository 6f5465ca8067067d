import { DropdownMenu } from "radix-ui";
import type { ReactNode } from "react";
import { formatFaultLabel } from "../../../base/index.ts";
import { recordOfFault, type Change } from "../../../session/index.ts";
import { edit } from "../../run/engine/run-controller.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { goToEvent } from "../../run/state/go-to.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { pause, seek } from "../../run/state/player.ts";
import { runNow } from "../../run/state/run-store.ts";
import { editForm } from "./fault-forms.ts";
import { openFaultForm, useFaultMenu } from "./fault-menu-store.ts";

interface Props {
  readonly fault: number;
  readonly near: readonly number[];
}

/** Menu items that edit a scheduled fault. Each edit creates a branch and can be undone. */
export function PlanItems({ fault, near }: Props): ReactNode {
  const planned = runNow().info?.faults.find(({ entry }) => entry === fault);
  if (planned === undefined) return null;
  const { atUs, yaml, disabled } = planned;
  const text = formatFaultLabel(planned.text);
  const nowUs = Math.ceil(playheadNow().timeUs);
  const item = (label: string, onSelect: () => void): ReactNode => (
    <DropdownMenu.Item className="menu-item" onSelect={onSelect}>
      {label}
    </DropdownMenu.Item>
  );
  const applyChange = (change: Change, successMessage: string): void =>
    void edit(change).then((errors) => announce(errors[0]?.problem ?? successMessage));
  return (
    <>
      <DropdownMenu.Label className="menu-label">
        {text} at {formatSeconds(atUs)} s{disabled ? ", disabled" : ""}
      </DropdownMenu.Label>
      {yaml !== undefined && item("Edit…", () => openFaultForm(editForm(fault, atUs, yaml)))}
      {nowUs !== atUs &&
        item(`Move to the playhead, ${formatSeconds(nowUs)} s`, () =>
          applyChange({ do: "fault-time", fault, atUs: nowUs }, `Moved to ${formatSeconds(nowUs)} seconds`),
        )}
      {item("Go to this time", () => goToFault(atUs))}
      <DropdownMenu.Separator className="menu-line" />
      {item(disabled ? "Enable" : "Disable", () =>
        applyChange(
          { do: "fault-mute", fault, muted: !disabled },
          disabled ? `${text} is enabled` : `${text} is disabled`,
        ),
      )}
      {item("Delete", () => applyChange({ do: "fault-delete", fault }, `${text} is deleted`))}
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
      <DropdownMenu.Label className="menu-label">Also here</DropdownMenu.Label>
      {near.map((other) => {
        const planned = faults.find(({ entry }) => entry === other);
        if (planned === undefined) return null;
        return (
          <DropdownMenu.Item key={other} className="menu-item" onSelect={(event) => switchTo(event, other)}>
            {formatFaultLabel(planned.text)} at {formatSeconds(planned.atUs)} s
          </DropdownMenu.Item>
        );
      })}
    </>
  );
}

/** Seeks to the fault's event, or to its scheduled time if the fault is disabled or not yet simulated. */
function goToFault(atUs: number): void {
  const columns = runNow().data?.columns;
  const record = columns === undefined ? -1 : recordOfFault(columns, atUs);
  if (record >= 0) {
    goToEvent(record);
    return;
  }
  pause();
  seek(atUs);
}
