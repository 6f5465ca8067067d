/** Loads `--plugin` files, in the main thread and again in every worker thread, because functions cannot be sent between threads. */
import { getHeapStatistics } from "node:v8";
import { getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";
import {
  extendRegistry,
  isCustomProgram,
  loadPrograms,
  setHeapLimit,
  setRegistry,
} from "../src/scenario/index.ts";

/** The key under which new threads inherit the URLs of the plugins. */
const PLUGIN_URLS = "lightcone:plugins";

/**
 * Imports a module and registers the programs that it exports, for this thread and for threads that start later.
 *
 * @returns The names of the programs.
 */
export async function loadPlugin(url: string): Promise<string[]> {
  const names = await register(url);
  setEnvironmentData(PLUGIN_URLS, [...pluginUrls(), url]);
  return names;
}

/** Loads the built-in programs and, in a worker thread, the main thread's plugins. Also declares the heap limit. */
export async function loadThreadPrograms(): Promise<void> {
  setHeapLimit(getHeapStatistics().heap_size_limit);
  if (!isMainThread) for (const url of pluginUrls()) await register(url);
  await loadPrograms();
}

function pluginUrls(): readonly string[] {
  return (getEnvironmentData(PLUGIN_URLS) as string[] | undefined) ?? [];
}

async function register(url: string): Promise<string[]> {
  const exported = Object.values((await import(/* @vite-ignore */ url)) as Record<string, unknown>);
  const programs = exported.filter(isCustomProgram);
  if (programs.length === 0)
    throw new Error("the file exports no program; export the result of defineProgram()");
  const registry = extendRegistry(programs);
  if (!registry.ok) throw new Error(registry.error);
  setRegistry(registry.value);
  return programs.map(({ name }) => name);
}
