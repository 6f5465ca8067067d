import type { ReactNode } from "react";
import { CloseButton, TextButton } from "../components/controls.tsx";
import { dismiss, useNotices, type Notice } from "./notice-store.ts";
import "./notices.css";

/** Renders one line per notice. The container is always mounted so that screen readers announce new lines. */
export function Notices(): ReactNode {
  const notices = useNotices((state) => state.notices);
  return (
    <output className="notices">
      {notices.map((notice) => (
        <Line key={notice.subject} notice={notice} />
      ))}
    </output>
  );
}

function Line({ notice: { subject, text, action } }: { readonly notice: Notice }): ReactNode {
  return (
    <span className="notice row">
      <span>{text}</span>
      {action !== undefined && (
        <TextButton
          onClick={() => {
            dismiss(subject);
            action.run();
          }}
        >
          {action.label}
        </TextButton>
      )}
      <CloseButton label="Close the notice" onClick={() => dismiss(subject)} />
    </span>
  );
}
