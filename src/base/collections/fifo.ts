/** A FIFO queue with amortized constant-time operations, stored as plain data. */
export interface Fifo<T> {
  /** `items[head]` is the oldest item. Earlier items have already been dequeued. */
  items: T[];
  head: number;
}

export function createFifo<T>(): Fifo<T> {
  return { items: [], head: 0 };
}

export function fifoLength<T>({ items, head }: Fifo<T>): number {
  return items.length - head;
}

export function enqueue<T>(queue: Fifo<T>, item: T): void {
  queue.items.push(item);
}

/** Removes and returns the oldest item, or undefined if the queue is empty. */
export function dequeue<T>(queue: Fifo<T>): T | undefined {
  const { items, head } = queue;
  if (head === items.length) return undefined;
  // This common case avoids setting `length`, which is slow and frees the array's storage.
  if (items.length === 1) return items.pop();
  const item = items[head];
  queue.head = head + 1;
  if (queue.head === items.length) {
    items.length = 0;
    queue.head = 0;
  } else if (queue.head >= 64 && queue.head * 2 >= items.length) {
    items.splice(0, queue.head);
    queue.head = 0;
  }
  return item;
}
