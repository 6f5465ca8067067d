/** A Comlink request: the path of the method and its arguments. */
interface Call {
  readonly id: string;
  readonly path: readonly string[];
  readonly argumentList: readonly { readonly value: unknown }[];
}

export type Methods = Readonly<Record<string, (...args: never[]) => unknown>>;

/** A fake worker that responds only to the calls in `methods`. Any other call stays pending forever. */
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

  /** Simulates a crash of the worker. */
  crash(message: string): void {
    this.dispatchEvent(Object.assign(new Event("error", { cancelable: true }), { message }));
  }
}
