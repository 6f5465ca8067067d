/** The checks that a scenario's text expects to be violated: `linearizable: invalid`. */
export function expectedViolations(text: string): string[] {
  const [, checks = ""] = /^checks:(.*(?:\n[ -].*)*)/m.exec(text) ?? [];
  return Array.from(checks.matchAll(/([\w/-]+): invalid\b/g), ([, name]) => name!);
}
