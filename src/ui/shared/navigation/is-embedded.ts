/**
 * Whether the app is embedded in another page (`?embed=1`) and shows only the run. Constant for the page's lifetime,
 * since it is not part of the fragment.
 */
export const isEmbedded = new URLSearchParams(location.search).get("embed") === "1";
