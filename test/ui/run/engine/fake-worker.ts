/** Comlink's request: the path of what is called, and its arguments. */
interface Call {
  readonly id: string;
  readonly path: readonly string[];
  readonly argumentList: readonly { readonly value: unknown }[];
}

export type Methods = Readonly<Record<string, (...args: never[]) => unknown>>;

/** A worker that answers only what `methods` has; every other question stays open for ever. */
export class FakeWorker extends EventTarget {
  static methods: Methods = {};
  static started: FakeWorker[] = [];
  readonly asked: string[] = [];
  isTerminated = false;

  constructor() {
    super();
    FakeWorker.started.push(this);
  }

  postMessage({ id, path, argumentList }: Call): void {
    const name = path.join(".");
    this.asked.push(name);
    const method = FakeWorker.methods[name];
    if (method === undefined) return;
    const result = method(...(argumentList.map((one) => one.value) as never[]));
    void Promise.resolve(result).then((value) => {
      if (!this.isTerminated)
        this.dispatchEvent(new MessageEvent("message", { data: { id, type: "RAW", value } }));
    });
  }

  terminate(): void {
    this.isTerminated = true;
  }

  /** Dies by itself. */
  crash(message: string): void {
    this.dispatchEvent(Object.assign(new Event("error", { cancelable: true }), { message }));
  }
}
