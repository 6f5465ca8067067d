/** Starts a worker from its build URL. The single-file build passes a constructor instead. */
export function startWorker(script: string | (new (options: WorkerOptions) => Worker), name: string): Worker {
  if (typeof script !== "string") return new script({ name });
  const options = { type: "module", name } as const;
  const { href } = new URL(script, import.meta.url);
  if (globalThis.origin !== "null") return new Worker(href, options);
  // A sandboxed frame has an opaque origin and cannot load a worker script from any origin, so start a `data:` worker
  // that imports it. A blob URL does not work because Chromium rejects modules there.
  const source = `import ${JSON.stringify(href)};`;
  return new Worker(`data:text/javascript,${encodeURIComponent(source)}`, options);
}
