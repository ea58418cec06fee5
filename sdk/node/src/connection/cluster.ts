/** The header with the expected cluster in a request, and with the member's cluster in its response. */
export const CLUSTER_HEADER = "coordination-cluster";

/** The header of a response with the time of the cluster's last restore. */
export const RESTORED_HEADER = "coordination-restored";

/** Decides which cluster a client belongs to. ClusterPin.cs of the .NET client explains the rule. */
export class ClusterPin {
  id: string | undefined;
  #restored = 0;
  #endpointCount: number;
  readonly #own = new Set<string>();
  readonly #foreign = new Set<string | undefined>();
  readonly #replaced = new Map<string, { cluster: string | undefined; isRestore: boolean }>();
  readonly #tried = new Map<string, string | undefined>();

  constructor(endpointCount: number) {
    this.#endpointCount = endpointCount;
  }

  /** Called when members were discovered, or have left. */
  setEndpointCount(count: number): void {
    this.#endpointCount = count;
    this.#endSearch();
  }

  /** Records the result of a request, and returns whether the id has changed. A failed request has no cluster. */
  observe(endpoint: string, cluster: string | undefined, hasLeader: boolean, restored = 0): boolean {
    if (cluster !== undefined && cluster === this.id) {
      if (hasLeader) {
        this.#rejectSuccessors();
        this.#endSearch();
      }

      this.#own.add(endpoint);
      this.#restored = Math.max(this.#restored, restored);
    } else if (hasLeader && (this.#own.has(endpoint) || (restored > this.#restored && !this.#foreign.has(cluster)))) {
      this.#replaced.set(endpoint, { cluster, isRestore: restored > this.#restored });
    }

    if (this.#replaced.size > 0) {
      this.#tried.set(endpoint, cluster);
    }

    if (!hasLeader || (this.id !== undefined && !this.#isSuccessor(endpoint, cluster))) {
      return false;
    }

    this.id = cluster;
    this.#restored = restored;
    this.#own.clear();
    this.#own.add(endpoint);
    this.#endSearch();
    return true;
  }

  #rejectSuccessors(): void {
    for (const [endpoint, { cluster, isRestore }] of this.#replaced) {
      if (!this.#own.has(endpoint)) {
        this.#foreign.add(cluster);
      } else if (!isRestore) {
        this.#own.delete(endpoint);
      }
    }
  }

  #isSuccessor(endpoint: string, cluster: string | undefined): boolean {
    const count = (id: string | undefined) => [...this.#tried.values()].filter((found) => found === id).length;
    return this.#replaced.has(endpoint) && this.#tried.size === this.#endpointCount && count(cluster) > count(this.id);
  }

  #endSearch(): void {
    this.#replaced.clear();
    this.#tried.clear();
  }
}
