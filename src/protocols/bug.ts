/** Tracks whether a protocol's `bug` option has changed a decision, for the report of untriggered settings. */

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
 * Returns the entry for `bug` in `Program.config.untriggeredOptions`: the reason that the option had no effect, or false if it
 * had one.
 */
export function untriggeredBug({ hasTriggeredBug }: BugEvidence): string | false {
  return !hasTriggeredBug && "same decisions as without the bug";
}
