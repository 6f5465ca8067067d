import type { ReactNode } from "react";

/** Shows the warnings of an experiment as the command line prints them, without the backticks. */
export function Warnings({ warnings }: { readonly warnings: readonly string[] }): ReactNode {
  return warnings.map((warning) => (
    <p key={warning} className="sweep-warning">
      <b>Warning:</b> {warning.replaceAll("`", "")}
    </p>
  ));
}
