import { Redo2Icon, Undo2Icon } from "lucide-react";
import { useState, type ReactNode } from "react";
import type { RunInfo } from "../../../session/index.ts";
import { BranchesButton } from "../branches/branch-names.tsx";
import { redo, undo } from "../../run/engine/run-controller.ts";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { Button, OutlineButton } from "../../shared/components/controls.tsx";
import { useRun } from "../../run/state/run-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import "./fault-tools.css";

const InjectMenu = onDemand(async () => (await import("./inject-menu.tsx")).InjectMenu, <InjectButton />);

/** Toolbar with undo, redo and the fault injection menu. */
export function FaultTools(): ReactNode {
  const info = useRun((state) => state.info);
  const isPhone = useIsPhone();
  const [isRequested, setRequested] = useState(false);
  if (info === undefined) return null;
  return (
    <div className="fault-tools row">
      {isPhone && info.branches.length > 1 && <BranchesButton />}
      <UndoRedo info={info} />
      {isRequested ? <InjectMenu info={info} /> : <InjectButton onClick={() => setRequested(true)} />}
    </div>
  );
}

/** Undo and redo buttons. Renders nothing before the first edit. */
export function UndoRedo({ info }: { readonly info: RunInfo }): ReactNode {
  if (!info.canUndo && !info.canRedo) return null;
  const buttons = [
    ["Undo", Undo2Icon, info.canUndo, undo],
    ["Redo", Redo2Icon, info.canRedo, redo],
  ] as const;
  return buttons.map(([label, Icon, isEnabled, run]) => (
    <Button key={label} className="icon" title={label} disabled={!isEnabled} onClick={() => void run()}>
      <Icon />
      <span className="visually-hidden">{label}</span>
    </Button>
  ));
}

/** Placeholder for the menu's trigger button until the menu has loaded. */
function InjectButton({ onClick }: { readonly onClick?: () => void }): ReactNode {
  return (
    <OutlineButton aria-haspopup="menu" aria-expanded={false} onClick={onClick}>
      Inject fault
    </OutlineButton>
  );
}
