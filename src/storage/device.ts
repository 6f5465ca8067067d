/**
 * A disk as a FIFO queue of I/O operations, and the storage engine on it. Reads, syncs of the log and background jobs
 * share the queue. An operation takes 1 / `iops` or its size / `bandwidth`, whichever is longer.
 */
import { createFifo, dequeue, enqueue, fifoLength, type Fifo } from "../base/index.ts";
import { sampleUs } from "../kernel/index.ts";
import {
  DEFAULT_MESSAGE_BYTES,
  diskOf,
  diskStreamOf,
  EventKind,
  scheduleSyncAfter,
  slowedUs,
  type AfterRead,
  type Cluster,
  type Device,
  type DeviceQueue,
  type Node,
  type NodeId,
  type Message,
  type Scan,
} from "../runtime/index.ts";
import { createBTree } from "./btree.ts";
import { THREADS, type Engine, type Job, type PageOrigin, type Pages } from "./engine.ts";
import { createHashIndex } from "./hash-index.ts";
import { createKeySpace, type KeySpace } from "./key-space.ts";
import { createLsm } from "./lsm.ts";
import type { StorageOptions } from "./options.ts";
import {
  accessPage,
  createPageCache,
  fillFreeFrames,
  NEEDS_READ,
  NEEDS_WRITE,
  takeDirty,
  type PageCache,
} from "./page-cache.ts";

/** The largest operation, as on Amazon EBS. A background job has this much I/O in the queue at a time. */
const MAX_IO_BYTES = 262_144;

/** The counters of a device. They continue across crashes. */
const COUNTERS = {
  "disk-reads": 0,
  "disk-writes": 0,
  "disk-bytes-read": 0,
  "disk-bytes-written": 0,
  "key-reads": 0,
  "key-read-pages": 0,
  "page-hits": 0,
  "page-misses": 0,
  "record-bytes": 0,
  "engine-bytes": 0,
  "write-stalls": 0,
};

interface DeviceState extends DeviceQueue {
  readonly counters: typeof COUNTERS;
  /** The time that the operations issued so far take, in microseconds. */
  bookedUs: number;
  /** The value of `DiskState.issued` at the last sync, and the number of writes since then that carry a record. */
  synced: number;
  records: number;
  /** When the page reads of the accepted writes end, in microseconds. The next sync waits for them. */
  writesReadyUs: number;
  /** The writes that a stalled engine has not accepted, and the syncs behind them. */
  waiting: Fifo<WaitingWrite | WaitingSync>;
  /** The start of the current write stall and the length of all earlier ones, in microseconds. */
  stalledSinceUs: number | undefined;
  stalledUs: number;
  readonly engine: unknown;
  cache: PageCache;
  /** The job of each background thread, with the I/O that it has yet to issue. */
  jobs: ({ -readonly [Key in keyof Job]: Job[Key] } | undefined)[];
}

interface WaitingWrite {
  readonly sinceUs: number;
  readonly position: number;
}

interface WaitingSync {
  readonly sinceUs: number;
  readonly token: number;
  readonly latencyUs: number;
  readonly logBytes: number;
}

/** The payload of an `io` event that ends a read. The event of a background job has none, and `extra` is its thread. */
interface PendingRead {
  /** What a full scan has yet to add to the queue. */
  readonly unreadBytes: number;
  readonly action: Action;
}

type Action =
  | { readonly to: NodeId; readonly message: Message }
  | { readonly timer: string; readonly delayUs: number; readonly key: number };

/** What all replicas of a system have in common. */
interface Model {
  readonly recordBytes: number;
  readonly storage:
    | { readonly engine: Engine; readonly space: KeySpace; readonly cachePages: number }
    | undefined;
  /** The capacity of the disk, in bytes. */
  readonly diskBytes: number;
}

/**
 * Creates the model of a system's disks.
 *
 * @param options - The storage engine. Without one, only syncs use the disk.
 * @param recordBytes - The system's `valueSize`.
 * @param diskBytes - The capacity of a disk. It limits only a storage engine.
 */
export function createDevice(
  options: StorageOptions | undefined,
  recordBytes = DEFAULT_MESSAGE_BYTES,
  diskBytes = Infinity,
): Device {
  const model = { recordBytes, diskBytes, storage: options && storageOf(options, recordBytes) };
  const on = (cluster: Cluster, node: Node): DeviceAccess => new DeviceAccess(model, cluster, node);
  return {
    measures: Object.keys(measure(model, createState(model), 0, 0)),
    measure: (node, nowUs) => measure(model, stateOf(model, node), nowUs, node.disk.stalledUntilUs),
    put: (cluster, node, key) => on(cluster, node).put(key),
    afterRead: (cluster, node, ...read) => on(cluster, node).afterRead(...read),
    sync: (cluster, node, token, latencyUs) => on(cluster, node).sync(token, latencyUs),
    onIo: (cluster, node, thread, payload) =>
      on(cluster, node).onIo(thread, payload as PendingRead | undefined),
    onStall: (cluster, node, shiftUs) => on(cluster, node).onStall(shiftUs),
    onCrash: (cluster, node) => on(cluster, node).onCrash(),
    onRestart: (cluster, node) => on(cluster, node).onRestart(),
  };
}

function storageOf(options: StorageOptions, recordBytes: number): Model["storage"] {
  const order = options.engine === "hash" ? "hashed" : options.keyOrder;
  const space = createKeySpace(order, options.dataSize, recordBytes);
  const engine: Engine =
    options.engine === "btree"
      ? createBTree(options, space)
      : options.engine === "lsm"
        ? createLsm(options, space)
        : createHashIndex(options, space);
  return { engine, space, cachePages: Math.floor(options.cacheSize / engine.pageBytes) };
}

function stateOf(model: Model, { disk }: Node): DeviceState {
  return (disk.queue ??= createState(model)) as DeviceState;
}

function createState({ storage }: Model): DeviceState {
  return {
    freeUs: 0,
    waitingSinceUs: undefined,
    stallReason: undefined,
    counters: { ...COUNTERS },
    bookedUs: 0,
    synced: 0,
    records: 0,
    writesReadyUs: 0,
    waiting: createFifo(),
    stalledSinceUs: undefined,
    stalledUs: 0,
    engine: storage?.engine.create(),
    cache: createPageCache(storage?.cachePages ?? 0, storage?.engine.preloadedPages ?? 0),
    jobs: [],
  };
}

/** Returns the time that the disk still needs for its queue, in microseconds. */
function remainingUs({ freeUs }: DeviceState, nowUs: number, diskStalledUntilUs: number): number {
  return Math.max(0, freeUs - Math.max(nowUs, diskStalledUntilUs));
}

/** Returns the counters and gauges from which `STORAGE_METRICS` are computed. */
function measure(
  { storage }: Model,
  state: DeviceState,
  nowUs: number,
  diskStalledUntilUs: number,
): Record<string, number> {
  const { counters, stalledSinceUs = nowUs } = state;
  const disk = {
    "disk-busy-time": state.bookedUs - remainingUs(state, nowUs, diskStalledUntilUs),
    ...Object.fromEntries(Object.entries(counters).filter(([name]) => name.startsWith("disk-"))),
  };
  if (storage === undefined) return disk;
  const own = storage.engine.measure(state.engine);
  return {
    ...disk,
    ...counters,
    "engine-bytes": counters["engine-bytes"] + (own.logged ?? 0),
    "write-stall-time": state.stalledUs + nowUs - stalledSinceUs,
    "stored-bytes": storage.engine.storedBytes(state.engine),
    "live-bytes": own.live,
    "unwritten-bytes": (own.unflushed ?? 0) + state.cache.dirtyCount * storage.engine.pageBytes,
    compactions: own.compactions ?? 0,
    "compaction-debt": own.debt ?? 0,
    "outdated-bytes": own.outdated ?? 0,
    "absent-probes": own.absentProbes ?? 0,
    "false-positives": own.falsePositives ?? 0,
    "leaf-capacity": own.leafCapacity ?? 0,
  };
}

/** The operations on one node's device during one event. */
class DeviceAccess implements Pages {
  readonly #model: Model;
  readonly #cluster: Cluster;
  readonly #node: Node;
  readonly #state: DeviceState;
  /** The pages that the current operation has to read. */
  readonly #misses: number[] = [];
  /** The pages that a scan has used. It needs each only once. */
  #scanned: Set<number> | undefined;

  constructor(model: Model, cluster: Cluster, node: Node) {
    this.#model = model;
    this.#cluster = cluster;
    this.#node = node;
    this.#state = stateOf(model, node);
  }

  put(key: string): void {
    const [state, { storage }] = [this.#state, this.#model];
    state.records++;
    if (storage === undefined) return;
    enqueue(state.waiting, { sinceUs: this.#cluster.nowUs, position: storage.space.positionOf(key) });
    this.#drain();
  }

  sync(token: number, latencyUs: number): void {
    const [state, { issued }] = [this.#state, this.#node.disk];
    const others = Math.max(0, issued - state.synced - state.records);
    const logBytes = state.records * this.#model.recordBytes + others * DEFAULT_MESSAGE_BYTES;
    [state.synced, state.records] = [issued, 0];
    enqueue(state.waiting, { sinceUs: this.#cluster.nowUs, token, latencyUs, logBytes });
    this.#drain();
  }

  afterRead(keys: readonly string[], plan: Scan["plan"], isBackground: boolean): AfterRead {
    const [state, { storage }, { context }] = [this.#state, this.#model, this.#node];
    if (storage === undefined) return context;
    const { engine, space, cachePages } = storage;
    const count = (pages: number): void => {
      if (isBackground) return;
      state.counters["key-reads"] += keys.length;
      state.counters["key-read-pages"] += pages;
    };
    let [doneUs, unreadBytes] = [this.#cluster.nowUs, 0];
    if (plan === "full-scan") {
      const cachedPages = Math.min(cachePages, state.cache.pages.length + state.cache.unlisted);
      unreadBytes = Math.max(0, engine.storedBytes(state.engine) - cachedPages * engine.pageBytes);
      count(Math.ceil(unreadBytes / engine.pageBytes));
      if (unreadBytes === 0) return context;
    } else {
      if (plan !== undefined) this.#scanned = new Set();
      const isScan = plan !== undefined && space.isOrdered;
      for (const key of keys) engine.read(state.engine, space.positionOf(key), this, isScan);
      count(this.#misses.length);
      doneUs = this.#readMisses(isScan);
      if (doneUs <= this.#cluster.nowUs) return context;
    }
    const schedule = (action: Action): void => this.#schedule(doneUs, 0, { unreadBytes, action });
    return {
      send: (to, message) => schedule({ to, message }),
      respond: (to, response) => schedule({ to, message: { kind: "Response", ...response } }),
      setTimer: (timer, delayUs, key = 0) => schedule({ timer, delayUs, key }),
    };
  }

  onIo(thread: number, read: PendingRead | undefined): void {
    if (read === undefined) return this.#continueJob(thread);
    const [{ context, program, state, id }, { unreadBytes, action }] = [this.#node, read];
    if (unreadBytes > 0) {
      const bytes = Math.min(unreadBytes, this.#partBytes(MAX_IO_BYTES));
      this.#issue("read", bytes, MAX_IO_BYTES);
      this.#schedule(this.#state.freeUs, 0, { unreadBytes: unreadBytes - bytes, action });
      if (bytes === unreadBytes) {
        const { engine } = this.#model.storage!;
        fillFreeFrames(
          this.#state.cache,
          Math.ceil(engine.storedBytes(this.#state.engine) / engine.pageBytes),
        );
      }
    } else if ("timer" in action) context.setTimer(action.timer, action.delayUs, action.key);
    else if (action.to === id) program.onMessage(state, id, action.message, context);
    else context.send(action.to, action.message);
  }

  /** Moves all I/O by the amount by which a `disk-stall` fault has become longer or shorter. */
  onStall(shiftUs: number): void {
    const { queue } = this.#cluster.kernel;
    const [state, { id, disk }] = [this.#state, this.#node];
    if (state.freeUs > queue.nowUs) state.freeUs += shiftUs;
    if (state.writesReadyUs > queue.nowUs) state.writesReadyUs += shiftUs;
    for (const slot of this.#pendingSlots()) {
      const [timeUs, thread, cause, payload] = [
        queue.time[slot]!,
        queue.extra[slot]!,
        queue.cause[slot]!,
        queue.payload[slot],
      ];
      if (payload === undefined && state.jobs[thread]!.delayUs !== undefined) continue;
      this.#cluster.recorder.unusedFaults.delete(disk.stalledBy!);
      queue.cancel(slot);
      queue.schedule(
        Math.max(queue.nowUs, timeUs + shiftUs),
        EventKind.io,
        id,
        id,
        0,
        thread,
        cause,
        payload,
      );
    }
  }

  onCrash(): void {
    const [state, { nowUs, kernel }] = [this.#state, this.#cluster];
    for (const slot of this.#pendingSlots()) kernel.queue.cancel(slot);
    state.bookedUs -= remainingUs(state, nowUs, this.#node.disk.stalledUntilUs);
    state.freeUs = state.writesReadyUs = state.records = 0;
    state.synced = this.#node.disk.issued;
    state.waiting = createFifo();
    state.jobs = [];
    state.cache = {
      ...createPageCache(state.cache.capacity, 0),
      lostPages: state.cache.dirtyCount + state.cache.lostPages,
    };
    this.#setStall(undefined);
  }

  /** Replays the log. It restores the memtables, or the pages whose changes were only in memory. */
  onRestart(): void {
    const [state, { storage }] = [this.#state, this.#model];
    if (storage === undefined) return;
    const { engine } = storage;
    this.#issue("read", engine.logBytes?.(state.engine) ?? 0, MAX_IO_BYTES);
    const lostBytes = state.cache.lostPages * engine.pageBytes;
    this.#issue("read", lostBytes, engine.pageBytes);
    this.#issue("write", lostBytes, engine.pageBytes);
    state.counters["engine-bytes"] += lostBytes;
    state.cache.lostPages = 0;
    this.#startJobs();
  }

  access(id: number, origin: PageOrigin, isWrite = false): void {
    if (this.#scanned?.has(id)) return;
    this.#scanned?.add(id);
    const { cache, counters } = this.#state;
    const { pageBytes } = this.#model.storage!.engine;
    const cost = accessPage(cache, id, origin, isWrite, diskStreamOf(this.#cluster, this.#node));
    if ((cost & NEEDS_WRITE) !== 0) {
      this.#issue("write", pageBytes, pageBytes);
      counters["engine-bytes"] += pageBytes;
    }
    if (origin === "new" || origin === "held") return;
    counters[(cost & NEEDS_READ) === 0 ? "page-hits" : "page-misses"]++;
    if ((cost & NEEDS_READ) !== 0) this.#misses.push(id);
  }

  takeDirty(): number {
    return takeDirty(this.#state.cache);
  }

  get dirtyCount(): number {
    return this.#state.cache.dirtyCount;
  }

  /** Passes the waiting writes and syncs on in order, until the engine stalls. */
  #drain(): void {
    const [state, { storage, recordBytes }] = [this.#state, this.#model];
    const { waiting } = state;
    for (; fifoLength(waiting) > 0; dequeue(waiting)) {
      const next = waiting.items[waiting.head]!;
      if ("token" in next) {
        // A sync without new writes still reaches the disk.
        this.#issue("write", Math.max(1, next.logBytes), MAX_IO_BYTES);
        const readyUs = Math.ceil(Math.max(state.freeUs, state.writesReadyUs));
        scheduleSyncAfter(this.#cluster, this.#node, readyUs, next.token, next.latencyUs);
        continue;
      }
      const reason = this.#hasSpace(recordBytes)
        ? storage!.engine.whyStalled?.(state.engine)
        : "the disk is full";
      if (reason !== undefined) return this.#setStall(reason);
      state.counters["record-bytes"] += recordBytes;
      if (storage!.engine.write(state.engine, next.position, this)) this.#startJobs();
      state.writesReadyUs = Math.max(state.writesReadyUs, this.#readMisses());
    }
    this.#setStall(undefined);
  }

  #setStall(reason: string | undefined): void {
    const [state, { nowUs, recorder }] = [this.#state, this.#cluster];
    const { waiting, stalledSinceUs } = state;
    state.stallReason = reason;
    state.waitingSinceUs = waiting.items[waiting.head]?.sinceUs;
    if ((reason === undefined) === (stalledSinceUs === undefined)) return;
    state.stalledUs += nowUs - (stalledSinceUs ?? nowUs);
    state.stalledSinceUs = reason === undefined ? undefined : nowUs;
    if (reason !== undefined) state.counters["write-stalls"]++;
    recorder.note(
      this.#node.id,
      reason === undefined ? "write-stall-end" : "write-stall",
      reason === undefined ? "accepts writes again" : `stalls writes: ${reason}`,
      0,
    );
  }

  #hasSpace(bytes: number): boolean {
    const [{ engine, jobs }, { diskBytes, storage }] = [this.#state, this.#model];
    if (diskBytes === Infinity) return true;
    const used = jobs.reduce(
      (total, job) => total + (job?.spaceBytes ?? 0),
      storage!.engine.storedBytes(engine),
    );
    return used + bytes <= diskBytes;
  }

  #startJobs(): void {
    const [state, { nowUs }] = [this.#state, this.#cluster];
    for (let thread = 0; thread < THREADS; thread++) {
      const job = state.jobs[thread]
        ? undefined
        : this.#model.storage!.engine.plan(state.engine, thread, this);
      if (job === undefined || (job.spaceBytes > 0 && !this.#hasSpace(job.spaceBytes))) continue;
      state.jobs[thread] = { ...job };
      this.#schedule(nowUs + (job.delayUs ?? 0), thread, undefined);
    }
  }

  /** Issues the next part of a job's I/O, or ends the job if none remains. */
  #continueJob(thread: number): void {
    const [state, { engine }] = [this.#state, this.#model.storage!];
    const job = state.jobs[thread]!;
    const totalBytes = job.readBytes + job.writeBytes;
    if (totalBytes === 0) {
      state.jobs[thread] = undefined;
      engine.finish(state.engine, job.result);
      this.#startJobs();
      this.#drain();
      return;
    }
    const ioBytes = job.isRandom ? engine.pageBytes : MAX_IO_BYTES;
    const kind = job.readBytes > job.writeBytes ? "read" : "write";
    const bytes = Math.min(this.#partBytes(ioBytes), job[`${kind}Bytes`]);
    job[`${kind}Bytes`] -= bytes;
    if (kind === "write") state.counters["engine-bytes"] += bytes;
    this.#issue(kind, bytes, ioBytes);
    this.#schedule(state.freeUs, thread, undefined);
  }

  /** Adds operations of at most `ioBytes` each to the queue. */
  #issue(kind: "read" | "write", bytes: number, ioBytes: number): void {
    if (bytes === 0) return;
    const [state, cluster, node] = [this.#state, this.#cluster, this.#node];
    const { iops = Infinity, bytesPerUs = Infinity } = diskOf(cluster, node);
    const operations = Math.ceil(bytes / Math.min(ioBytes, MAX_IO_BYTES));
    const timeUs = slowedUs(cluster, node, Math.max((operations * 1e6) / iops, bytes / bytesPerUs), false);
    const { stalledUntilUs, stalledBy } = node.disk;
    if (cluster.nowUs < stalledUntilUs) cluster.recorder.unusedFaults.delete(stalledBy!);
    state.freeUs = Math.max(state.freeUs, cluster.nowUs, stalledUntilUs) + timeUs;
    state.bookedUs += timeUs;
    state.counters[kind === "read" ? "disk-reads" : "disk-writes"] += operations;
    state.counters[kind === "read" ? "disk-bytes-read" : "disk-bytes-written"] += bytes;
  }

  /** Returns how much I/O a long task adds to the queue at a time, in bytes. */
  #partBytes(ioBytes: number): number {
    const { iops, bytesPerUs } = diskOf(this.#cluster, this.#node);
    return (iops ?? bytesPerUs) === undefined
      ? Infinity
      : ioBytes * Math.max(1, Math.floor(MAX_IO_BYTES / ioBytes));
  }

  /**
   * Reads the pages that the current operation has missed, and returns when that ends, in microseconds. Each read waits
   * for the one before it.
   *
   * @param readsAhead - Whether consecutive pages are read together.
   */
  #readMisses(readsAhead = false): number {
    const [cluster, node] = [this.#cluster, this.#node];
    const misses = this.#misses.splice(0);
    if (misses.length === 0) return 0;
    if (readsAhead) misses.sort((a, b) => a - b);
    const { readLatency } = diskOf(cluster, node);
    let [first, latencyUs] = [0, 0];
    misses.forEach((id, at) => {
      if (readsAhead && misses[at + 1] === id + 1) return;
      this.#issue("read", (at + 1 - first) * this.#model.storage!.engine.pageBytes, MAX_IO_BYTES);
      first = at + 1;
      const sampledUs = readLatency === undefined ? 0 : sampleUs(readLatency, diskStreamOf(cluster, node));
      latencyUs += slowedUs(cluster, node, sampledUs, true);
    });
    return this.#state.freeUs + latencyUs;
  }

  #schedule(timeUs: number, thread: number, read: PendingRead | undefined): void {
    const { queue, current } = this.#cluster.kernel;
    const { id } = this.#node;
    queue.schedule(Math.ceil(timeUs), EventKind.io, id, id, 0, thread, current, read);
  }

  #pendingSlots(): number[] {
    const { queue } = this.#cluster.kernel;
    return queue.pendingSlots(
      (slot) => queue.kind[slot] === EventKind.io && queue.node[slot] === this.#node.id,
    );
  }
}
