/**
 * Records whether the bug injected with a protocol's `bug` option ever made a node behave differently from the correct
 * protocol. If it never did, the user is warned that the option had no effect.
 */

export interface BugEvidence {
  hasTriggeredBug?: true;
}

/**
 * Returns whether `bug` is enabled, and if so records that it was triggered. Call this only at the point where the bug
 * changes the protocol's behavior.
 */
export function triggersBug<Bug extends string>(
  { options, observed }: { readonly options: { readonly bug: Bug }; readonly observed: BugEvidence },
  bug: NoInfer<Bug>,
): boolean {
  return options.bug === bug && (observed.hasTriggeredBug = true);
}

/**
 * Returns the explanation for a warning that the injected bug had no effect in this run. Returns false, meaning no
 * warning, if the bug did change the node's behavior. Protocols return this value from
 * `Program.config.untriggeredOptions`.
 */
export function untriggeredBug({ hasTriggeredBug }: BugEvidence): string | false {
  return !hasTriggeredBug && "same decisions as without the bug";
}
