import type { ReactNode } from "react";
import { saveText } from "../browser/save-file.ts";
import { Button } from "./controls.tsx";

interface Props {
  readonly text: string;
  readonly fileName: string;
  readonly children: ReactNode;
  readonly className?: string;
}

/** Saves text as a local file without any network request. */
export function DownloadButton({ text, fileName, children, className = "textual" }: Props): ReactNode {
  const save = (): void => saveText(fileName, text);
  return (
    <Button className={className} title={fileName} onClick={save}>
      {children}
    </Button>
  );
}
