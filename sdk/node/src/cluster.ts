/** The header with the expected cluster in a request, and with the member's cluster in its response. */
export const CLUSTER_HEADER = "coordination-cluster";

/** Decides which cluster a client belongs to. ClusterPin.cs of the .NET client explains the rule. */
export class ClusterPin {
  id: string | undefined;
  readonly #endpointCount: number;
  readonly #own = new Set<URL>();
  readonly #replaced = new Set<URL>();
  readonly #tried = new Map<URL, string | undefined>();

  constructor(endpointCount: number) {
    this.#endpointCount = endpointCount;
  }

  /** Records the result of a request, and returns whether the id has changed. A failed request has no cluster. */
  observe(endpoint: URL, cluster: string | undefined, hasLeader: boolean): boolean {
    if (cluster !== undefined && cluster === this.id) {
      if (hasLeader) {
        this.#replaced.forEach((other) => this.#own.delete(other));
        this.#endSearch();
      }

      this.#own.add(endpoint);
    } else if (hasLeader && this.#own.has(endpoint)) {
      this.#replaced.add(endpoint);
    }

    if (this.#replaced.size > 0) {
      this.#tried.set(endpoint, cluster);
    }

    if (!hasLeader || (this.id !== undefined && !this.#isSuccessor(endpoint, cluster))) {
      return false;
    }

    this.id = cluster;
    this.#own.clear();
    this.#own.add(endpoint);
    this.#endSearch();
    return true;
  }

  #isSuccessor(endpoint: URL, cluster: string | undefined): boolean {
    const count = (id: string | undefined) => [...this.#tried.values()].filter((found) => found === id).length;
    return this.#replaced.has(endpoint) && this.#tried.size === this.#endpointCount && count(cluster) > count(this.id);
  }

  #endSearch(): void {
    this.#replaced.clear();
    this.#tried.clear();
  }
}
