/**
 * Whether the app is embedded in another page (`?embed=1`) and shows only the run. The value never changes, because
 * navigation within the app changes only the URL fragment and not the query string.
 */
export const isEmbedded = new URLSearchParams(location.search).get("embed") === "1";
