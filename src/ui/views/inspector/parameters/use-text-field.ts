import { useEffect, useState, type ComponentProps } from "react";
import type { TextInput } from "../../../shared/components/controls.tsx";

/** A longer value gets a line of its own. */
export const MAX_INLINE_CHARS = 13;

interface TextField {
  readonly text: string;
  readonly setText: (text: string) => void;
  /** Commits the text, unless that has already happened. */
  readonly flush: () => void;
  readonly input: ComponentProps<typeof TextInput>;
}

/** Manages a field that commits its text on blur or Enter, and reverts it on Escape. */
export function useTextField(value: string, commit: (text: string) => void): TextField {
  const [typed, setTyped] = useState({ value, text: value, isSent: true });
  const { text, isSent } = typed;
  // The response to an earlier commit must not replace what the user has typed since.
  if (typed.value !== value) setTyped({ value, text: isSent ? value : text, isSent });
  const setText = (next: string): void => setTyped({ value, text: next, isSent: false });
  const send = (next: string): void => {
    setTyped({ value, text: next, isSent: true });
    commit(next.trim());
  };
  const flush = (): void => (isSent ? undefined : send(text));
  // An edit takes too long to finish while the page unloads, so the browser asks first.
  useEffect(() => {
    const warn = (event: Event): void => (isSent ? undefined : event.preventDefault());
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, [isSent]);
  const input: TextField["input"] = {
    value: text,
    onChange: setText,
    onBlur: flush,
    onKeyDown({ key }) {
      if (key === "Enter" || key === "Escape") send(key === "Enter" ? text : value);
    },
  };
  return { text, setText, flush, input };
}
