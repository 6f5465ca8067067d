/**
 * Moves keys to a new layout while the shards serve requests. The router processes one source shard at a time. It
 * lists the keys that must move, and then freezes each batch, exports it, imports it at its new shard and drops it at
 * the source. The shards execute these commands in `src/protocols/key-migration.ts`.
 *
 * A key belongs to the source until it is dropped there. After a crash, the router therefore only has to list the
 * source's keys again.
 */
import { callDownstream, type CallResult } from "../../rpc/index.ts";
import type { Durable, PendingChange, Value } from "../../runtime/index.ts";
import { layoutOf, type Layout, type Reshard } from "./options.ts";
import { shardOf } from "./placement.ts";
import { releaseHeld } from "./requests.ts";
import { countInUse, type Migration, type Progress, type Router, type RouterState } from "./state.ts";

const DEFAULT_KEYS_PER_US = 1e-3;

/** The batch size is the number of keys that the migration rate allows in this time, and at least 1. */
const BATCH_US = 100_000;

/** The delay before a failed command is sent again. */
const RETRY_US = 100_000;

interface Saved {
  readonly layout: Layout;
  readonly progress: Progress;
}

/** Starts a migration. If it has no effect, returns the reason. */
export function onReshard(router: Router, reshard: Reshard): string | undefined {
  const { state, ctx } = router;
  const layout = layoutOf(reshard);
  if (state.migration !== undefined) return "an earlier resharding is still in progress";
  if (JSON.stringify(layout) === JSON.stringify(state.layout)) return "the shards already have this layout";
  ctx.annotate(
    "reshard",
    `starts resharding from ${state.layout.count} to ${layout.count} shards`,
    layout.count,
  );
  const source = state.options.isStore ? 0 : state.layout.count;
  advance(router, { layout, perUs: reshard.rate ?? DEFAULT_KEYS_PER_US, source }, 0);
  return undefined;
}

/** Restores the layout after a restart, and resumes the migration if there is one. */
export function restore(router: Router, durable: Durable): void {
  const { state } = router;
  const saved = durable.cells["layout"] as Saved | undefined;
  if (saved === undefined) return;
  const isDone = saved.progress.source === saved.layout.count;
  state.layout = isDone ? saved.progress.layout : saved.layout;
  // A batch may have started just before the crash, so the next one must wait to keep within the rate.
  const { perUs } = saved.progress;
  const nextBatchUs = router.ctx.monotonicTime() + Math.round(batchSize(perUs) / perUs);
  if (!isDone) state.migration = createMigration(saved.progress, nextBatchUs);
  recordShardsInUse(router);
  if (!isDone) onSaved(router);
}

function recordShardsInUse({ state, ctx }: Router): void {
  const count = countInUse(state);
  state.options.systems.forEach((system, index) => {
    for (const node of ctx.resolve(system)) ctx.control.setInUse(node, index < count);
  });
}

/** Writes the progress to disk. Once it is durable, `onSaved` continues with the shard `progress.source`. */
function advance({ state, ctx }: Router, progress: Progress, nextBatchUs: number): void {
  state.migration = createMigration(progress, nextBatchUs);
  ctx.disk.write("layout", { layout: state.layout, progress } satisfies Saved);
  ctx.disk.sync(0);
}

function createMigration(progress: Progress, nextBatchUs: number): Migration {
  return { ...progress, step: "save", remaining: new Map(), batch: new Set(), exported: null, nextBatchUs };
}

export function onSaved(router: Router): void {
  const { state, ctx } = router;
  const migration = state.migration!;
  if (migration.source < state.layout.count) {
    if (migration.source === 0) recordShardsInUse(router);
    migration.step = "list";
    sendCommand(router);
    return;
  }
  state.layout = migration.layout;
  state.migration = undefined;
  state.generation++;
  recordShardsInUse(router);
  ctx.annotate("reshard", `finishes resharding to ${state.layout.count} shards`, state.layout.count);
}

/** Starts the next batch, or repeats a command that failed. */
export function onMigrationTimer(router: Router): void {
  const migration = router.state.migration!;
  if (migration.step === "wait") {
    const size = batchSize(migration.perUs);
    const [target] = migration.remaining.values();
    for (const [key, shard] of migration.remaining) {
      if (shard !== target || migration.batch.size === size) break;
      migration.batch.add(key);
    }
    migration.nextBatchUs = router.ctx.monotonicTime() + Math.round(migration.batch.size / migration.perUs);
    migration.step = "export";
  }
  sendCommand(router);
}

function batchSize(perUs: number): number {
  return Math.max(1, Math.round(perUs * BATCH_US));
}

function sendCommand(router: Router): void {
  const { state, ctx } = router;
  const { step, batch, exported } = state.migration!;
  const keys = Array.from(batch);
  const shard = addresseeOf(state.migration!);
  state.epoch = Math.max(state.epoch + 1, ctx.monotonicTime());
  const command = {
    f: `${step}-keys`,
    key: "",
    value: step === "import" ? exported : keys,
    epoch: state.epoch,
  };
  callDownstream(router, state.options.systems.length + shard, 0, command, undefined);
}

function addresseeOf({ step, source, remaining, batch: [key] }: Migration): number {
  return step === "import" ? remaining.get(key!)! : source;
}

export function describeMigration({ options, migration }: RouterState): PendingChange | undefined {
  if (migration?.hasFailed !== true) return migration && "a resharding is in progress";
  const shard = options.systems[addresseeOf(migration)]!;
  return {
    description: `a resharding is blocked, because its commands to "${shard}" fail`,
    advice: "End the fault at that shard to let it continue",
    isBlocked: true,
  };
}

export function onCommandResult(router: Router, { type, value }: CallResult): void {
  const { state, ctx } = router;
  const migration = state.migration!;
  migration.hasFailed = type !== "ok";
  if (migration.hasFailed) ctx.setTimer("migrate", RETRY_US);
  else if (migration.step === "export" || migration.step === "import") {
    migration.exported = migration.step === "export" ? value : null;
    migration.step = migration.step === "export" ? "import" : "drop";
    sendCommand(router);
  } else {
    if (migration.step === "list") {
      addLeavingKeys(state, migration, value);
      for (const key of state.unconfirmed) if (!migration.remaining.has(key)) countMove(state, key);
      state.unconfirmed = [];
    }
    for (const key of migration.batch) {
      migration.remaining.delete(key);
      countMove(state, key);
    }
    migration.batch = new Set();
    migration.step = "wait";
    const { layout, perUs, source, nextBatchUs } = migration;
    if (migration.remaining.size === 0) advance(router, { layout, perUs, source: source + 1 }, nextBatchUs);
    else ctx.setTimer("migrate", Math.max(0, nextBatchUs - ctx.monotonicTime()));
    releaseHeld(router);
  }
}

function countMove(state: RouterState, key: string): void {
  state.moved++;
  if (state.sample.has(key)) state.sample.set(key, true);
}

function addLeavingKeys({ options, layout }: RouterState, migration: Migration, listed: Value): void {
  const leaving = (listed as readonly string[])
    .filter((key) => shardOf(options, layout, key) === migration.source)
    .map((key) => [key, shardOf(options, migration.layout, key)] as const)
    .filter(([, shard]) => shard !== migration.source)
    .sort(([, one], [, other]) => one - other);
  for (const [key, shard] of leaving) migration.remaining.set(key, shard);
}
