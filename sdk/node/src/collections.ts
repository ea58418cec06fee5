// V8 keeps the discarded tables of a long-lived Set or Map, with their entries, until a full garbage collection. With many short
// locks, each young collection would then copy all of them. These collections move to a new table from time to time.

/** A copy takes linear time, so larger collections move less often. */
const ADDITIONS_MIN = 256;

/** A long-lived set of short-lived items. Do not add an item while iterating. */
export class BusySet<T> implements Iterable<T> {
  #items = new Set<T>();
  #additions = 0;

  get size(): number {
    return this.#items.size;
  }

  has(item: T): boolean {
    return this.#items.has(item);
  }

  add(item: T): this {
    if (++this.#additions > ADDITIONS_MIN + this.#items.size) {
      [this.#items, this.#additions] = [new Set(this.#items), 0];
    }

    this.#items.add(item);
    return this;
  }

  delete(item: T): boolean {
    return this.#items.delete(item);
  }

  forEach(visit: (item: T) => void): void {
    this.#items.forEach(visit);
  }

  [Symbol.iterator](): Iterator<T> {
    return this.#items.values();
  }
}

/** A long-lived map of short-lived entries. */
export class BusyMap<K, V> {
  #entries = new Map<K, V>();
  #additions = 0;

  get(key: K): V | undefined {
    return this.#entries.get(key);
  }

  set(key: K, value: V): void {
    if (++this.#additions > ADDITIONS_MIN + this.#entries.size) {
      [this.#entries, this.#additions] = [new Map(this.#entries), 0];
    }

    this.#entries.set(key, value);
  }

  delete(key: K): void {
    this.#entries.delete(key);
  }
}
