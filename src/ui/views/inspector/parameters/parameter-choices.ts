/**
 * Returns the options of a radio group or drop-down list. The current value is always included. An empty value is
 * labeled "not set".
 */
export function listChoices(choices: readonly string[], current: string): { value: string; text: string }[] {
  const values = choices.includes(current) ? choices : [current, ...choices];
  return values.map((value) => ({ value, text: value === "" ? "not set" : value }));
}
