/** Returns the checks that a scenario's text expects to fail, such as `linearizable: invalid`. */
export function expectedViolations(text: string): string[] {
  const [, checks = ""] = /^checks:(.*(?:\n[ -].*)*)/m.exec(text) ?? [];
  return Array.from(checks.matchAll(/([\w/-]+): invalid\b/g), ([, name]) => name!);
}
