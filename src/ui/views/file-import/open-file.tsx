import { FolderOpenIcon } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Button } from "../../shared/components/controls.tsx";
import { chooseFiles, openFiles, usePendingImport } from "./opened-file.ts";
import { useWindowEvent } from "../../shared/browser/use-window-event.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import "./drop-file.css";

const ImportDialog = onDemand(async () => (await import("./import-dialog.tsx")).ImportDialog);

/** Button that opens a local file of any kind. */
export function OpenFile({ className = "" }: { readonly className?: string }): ReactNode {
  return (
    <Button className={className} onClick={chooseFiles}>
      <FolderOpenIcon />
      Open a file
    </Button>
  );
}

/** Opens files dropped anywhere in the window. */
export function DropFile(): ReactNode {
  const [isOver, setOver] = useState(false);
  const pending = usePendingImport((state) => state.pending);
  useWindowEvent("dragover", (event) => {
    if (event.dataTransfer?.types.includes("Files") !== true) return;
    event.preventDefault();
    setOver(true);
  });
  useWindowEvent("dragleave", (event) => {
    if (event.relatedTarget === null) setOver(false);
  });
  useWindowEvent("drop", (event) => {
    setOver(false);
    // Dragged text keeps its default behavior, so that it can be dropped into a field.
    if (event.dataTransfer?.types.includes("Files") !== true) return;
    event.preventDefault();
    openFiles([...event.dataTransfer.files]);
  });
  return (
    <>
      {isOver && (
        <p className="drop-file">
          Drop a scenario, a run, traces, a history, a timeline, a course or answers to open it
        </p>
      )}
      {pending && <ImportDialog key={pending.file.name} {...pending} />}
    </>
  );
}
