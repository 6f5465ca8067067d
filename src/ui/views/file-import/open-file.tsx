import { FolderOpenIcon } from "lucide-react";
import { useEffect, useState, type ReactNode } from "react";
import { Button } from "../../shared/components/controls.tsx";
import { chooseFiles, openFiles } from "./opened-file.ts";
import "./drop-file.css";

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
  useEffect(() => {
    const onOver = (event: DragEvent): void => {
      if (event.dataTransfer?.types.includes("Files") !== true) return;
      event.preventDefault();
      setOver(true);
    };
    const onLeave = (event: DragEvent): void => {
      if (event.relatedTarget === null) setOver(false);
    };
    const onDrop = (event: DragEvent): void => {
      setOver(false);
      // Dragged text keeps its default behavior, so that it can be dropped into a field.
      if (event.dataTransfer?.types.includes("Files") !== true) return;
      event.preventDefault();
      openFiles([...event.dataTransfer.files]);
    };
    const listeners = { dragover: onOver, dragleave: onLeave, drop: onDrop };
    for (const [name, listener] of Object.entries(listeners))
      addEventListener(name, listener as EventListener);
    return () => {
      for (const [name, listener] of Object.entries(listeners))
        removeEventListener(name, listener as EventListener);
    };
  }, []);
  return isOver ? (
    <p className="drop-file">Drop a scenario, a run, a history, a course or answers to open it</p>
  ) : null;
}
