import type { ReactNode } from "react";
import type { Conclusion, Verdict } from "../../../session/index.ts";
import "./verdict-mark.css";

type Marked = Verdict | "inapplicable";

interface Props {
  readonly verdict: Marked;
  /** Overrides the verdict's label. For example, a claim is true or false instead of valid or invalid. */
  readonly label?: string;
}

/**
 * Shows a verdict by shape, color, and label: a check in a ring, a cross in a disk, "?" in a dashed ring, or a dash if
 * not applicable.
 */
export function VerdictMark({ verdict, label = verdict }: Props): ReactNode {
  return (
    <span className={`verdict verdict-${verdict}`}>
      <VerdictShape verdict={verdict} />
      <span>{label}</span>
    </span>
  );
}

/** Shows only the verdict's icon, for use next to an existing label. */
export function VerdictShape({ verdict }: { readonly verdict: Marked }): ReactNode {
  return (
    <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true" fill="none">
      {shapes[verdict]}
    </svg>
  );
}

const shapes: Record<Marked, ReactNode> = {
  inapplicable: <path d="M3.5 8h9" stroke="var(--unknown)" strokeWidth="1.75" />,
  valid: (
    <>
      <circle cx="8" cy="8" r="7" stroke="var(--valid)" strokeWidth="1.5" />
      <path d="M4.8 8.2l2.3 2.3 4.2-4.7" stroke="var(--valid)" strokeWidth="1.75" />
    </>
  ),
  invalid: (
    <>
      <circle cx="8" cy="8" r="7.5" fill="var(--invalid)" />
      <path d="M5.2 5.2l5.6 5.6m0-5.6l-5.6 5.6" stroke="var(--paper)" strokeWidth="1.75" />
    </>
  ),
  unknown: (
    <>
      <circle cx="8" cy="8" r="7" stroke="var(--unknown)" strokeWidth="1.5" strokeDasharray="2.6 1.8" />
      <path
        d="M6.2 6.4c0-2.4 3.7-2.3 3.7 0 0 1.4-1.8 1.5-1.8 2.9M8.1 10.9v1.4"
        stroke="var(--unknown)"
        strokeWidth="1.5"
      />
    </>
  ),
};

const MARKS = { ok: "valid", degraded: "inapplicable", failed: "invalid", unknown: "unknown" } as const;

/** Shows a run's conclusion as an icon and a title. The title is meaningful without the icon. */
export function ResultMark({ conclusion }: { readonly conclusion: Conclusion }): ReactNode {
  return <VerdictMark verdict={MARKS[conclusion.status]} label={conclusion.title} />;
}
