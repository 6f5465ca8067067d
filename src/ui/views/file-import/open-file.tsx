import { FolderOpenIcon } from "lucide-react";
import { useRef, type ReactNode } from "react";
import { ACCEPTED_FILES, openFiles } from "./opened-file.ts";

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

/** Returns the parts of {@link OpenFile}. The input must stay mounted until the user has chosen a file. */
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
