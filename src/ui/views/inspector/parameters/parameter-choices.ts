/** Returns the options of a control. They always include the current value, which is empty for a setting that is not set. */
export function listChoices(choices: readonly string[], current: string): { value: string; text: string }[] {
  const values = choices.includes(current) ? choices : [current, ...choices];
  return values.map((value) => ({ value, text: value === "" ? "not set" : value }));
}
