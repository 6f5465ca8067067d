import { useEffect, useState, type ReactNode } from "react";
import { copyText } from "./copy-text.ts";
import { CopyIcon, DoneIcon } from "./icons.tsx";

interface Props {
  readonly text: string;
  /** The name of what is copied: `fingerprint`. */
  readonly what: string;
  /** The visible word; an icon alone when left out. */
  readonly children?: ReactNode;
  /** Class of a button with a word. */
  readonly className?: string;
}

/** Copies a text and says so on itself for a moment. */
export function CopyButton({ text, what, children, className = "textual" }: Props): ReactNode {
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    if (!isCopied) return;
    const timer = setTimeout(() => setCopied(false), 1_600);
    return () => clearTimeout(timer);
  }, [isCopied]);
  const copy = (): void => {
    void copyText(text, what).then(setCopied);
  };
  if (children !== undefined)
    return (
      <button type="button" className={className} onClick={() => void copy()} title={text}>
        {isCopied ? "Copied" : children}
      </button>
    );
  return (
    <button
      type="button"
      className="small"
      onClick={() => void copy()}
      aria-label={isCopied ? `Copied ${what}` : `Copy ${what}`}
    >
      {isCopied ? <DoneIcon /> : <CopyIcon />}
    </button>
  );
}
