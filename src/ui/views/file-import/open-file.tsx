import { FolderOpenIcon } from "lucide-react";
import { useEffect, useRef, useState, type ReactNode } from "react";
import { ACCEPTED_FILES, openFiles } from "./opened-file.ts";
import "./drop-file.css";

/** Button that opens a local scenario, run, exported trace or recorded history, optionally together with a lesson. */
export function OpenFile({ className = "" }: { readonly className?: string }): ReactNode {
  const { button, input } = useOpenFile(className);
  return (
    <>
      {button}
      {input}
    </>
  );
}

/**
 * Returns an "Open a file" button and the hidden file input that it triggers, so that the caller can render them in
 * different places. The input must stay mounted until the user has chosen a file.
 */
export function useOpenFile(className: string): { readonly button: ReactNode; readonly input: ReactNode } {
  const input = useRef<HTMLInputElement>(null);
  return {
    button: (
      <button
        type="button"
        className={className}
        aria-label="Open a file"
        onClick={() => input.current?.click()}
      >
        <FolderOpenIcon />
        <span className="button-label">Open a file</span>
      </button>
    ),
    input: (
      <input
        ref={input}
        className="visually-hidden"
        type="file"
        multiple
        tabIndex={-1}
        aria-label="Scenario, run or trace"
        accept={ACCEPTED_FILES}
        onChange={(event) => {
          void openFiles([...(event.currentTarget.files ?? [])]);
          event.currentTarget.value = "";
        }}
      />
    ),
  };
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
      event.preventDefault();
      setOver(false);
      void openFiles([...(event.dataTransfer?.files ?? [])]);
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
    <p className="drop-file">Drop a scenario, a run, a trace or a recorded history here to open it</p>
  ) : null;
}
