/** Reads pipes and terminals on the event loop. A blocking read cannot be interrupted, and even keeps the process from exiting. */
import { closeSync, constants, openSync, statSync } from "node:fs";
import { Socket } from "node:net";
import type { Readable } from "node:stream";
import { isatty, ReadStream } from "node:tty";

/** Opens a pipe or terminal without waiting for a writer. Returns undefined for any other file, or if it cannot be opened. */
export function openPipe(file: string): Readable | undefined {
  try {
    const stats = statSync(file);
    if (!stats.isFIFO() && !stats.isCharacterDevice()) return undefined;
    const fd = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
    if (stats.isFIFO()) return new Socket({ fd, readable: true, writable: false });
    if (isatty(fd)) return new ReadStream(fd);
    closeSync(fd);
    return undefined;
  } catch {
    // The caller reads it as a regular file, which reports the error.
    return undefined;
  }
}
