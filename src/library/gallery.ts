const files = import.meta.glob<string>("../../scenarios/**/*.yaml", {
  query: "?raw",
  import: "default",
  eager: true,
});

/** The text of each bundled scenario, by name. It is compiled into the library because a browser has no file system. */
export const gallery: ReadonlyMap<string, string> = new Map(
  Object.entries(files).map(([path, text]) => [path.slice("../../scenarios/".length, -".yaml".length), text]),
);
