/** Pushes an item onto a binary heap stored in a plain array. `heap[0]` is the first item according to `isBefore`. */
export function pushOnHeap<T>(heap: T[], item: T, isBefore: (one: T, other: T) => boolean): void {
  let index = heap.push(item) - 1;
  while (index > 0) {
    const parent = (index - 1) >> 1;
    if (!isBefore(item, heap[parent]!)) break;
    heap[index] = heap[parent]!;
    index = parent;
  }
  heap[index] = item;
}

/** Removes and returns the first item, or undefined if the heap is empty. */
export function popFromHeap<T>(heap: T[], isBefore: (one: T, other: T) => boolean): T | undefined {
  const [first] = heap;
  const last = heap.pop();
  if (last === undefined || heap.length === 0) return first;
  let index = 0;
  while (true) {
    let child = 2 * index + 1;
    if (child >= heap.length) break;
    if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++;
    if (!isBefore(heap[child]!, last)) break;
    heap[index] = heap[child]!;
    index = child;
  }
  heap[index] = last;
  return first;
}
