/** Returns the anchor that GitHub gives to a heading, such as `rate-limits` for "Rate limits". */
export function slugOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-");
}
