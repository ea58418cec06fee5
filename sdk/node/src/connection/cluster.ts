/** The header with the expected cluster in a request, and with the member's cluster in its response. */
export const CLUSTER_HEADER = "coordination-cluster";

/** Returns the id in a cluster's name, and the time of its last restore or 0. */
function parseName(name: string | undefined): { id: string; restored: number } {
  return { id: name?.split(";")[0] ?? "", restored: Number(name?.split(";restored=")[1]) || 0 };
}

/** Decides which cluster a client belongs to. ClusterPin.cs of the .NET client explains the rule. */
export class ClusterPin {
  name: string | undefined;
  #endpointCount: number;
  #members: string[] = [];
  #wiped: string | undefined;
  readonly #former = new Set<string>();
  readonly #own = new Set<string>();
  readonly #left = new Set<string>();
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

  /** Called with the addresses of the current members. Another cluster at the address of a removed one is no successor. */
  setMembers(members: string[]): void {
    this.#members.forEach((address) => this.#left.add(address));
    members.forEach((address) => this.#left.delete(address));
    this.#members = members;
    if (members.length >= this.#former.size) {
      this.#former.clear();
    }
  }

  /** Records the result of a request, and returns whether the name has changed. A failed request has no cluster. */
  observe(endpoint: string, cluster: string | undefined, hasLeader: boolean): boolean {
    const own = this.name;
    const isRestore = parseName(cluster).restored > parseName(own).restored;
    const canBeMember = this.#members.length + this.#former.size === 0 || this.#members.includes(endpoint) || this.#former.has(endpoint);
    const returns = cluster === this.#wiped && this.#former.has(endpoint);
    const canSucceed = this.#isOwn(endpoint) || returns || (isRestore && canBeMember);
    if (cluster !== undefined && cluster === own) {
      if (hasLeader) {
        this.#rejectSuccessors();
        this.#endSearch();
      }

      this.#own.add(endpoint);
    } else if (hasLeader && canSucceed && (this.#isOwn(endpoint) || !this.#foreign.has(cluster))) {
      this.#replaced.set(endpoint, { cluster, isRestore });
    }

    if (this.#replaced.size > 0) {
      this.#tried.set(endpoint, cluster);
    }

    const keepsId = canSucceed && isRestore && parseName(cluster).id === parseName(own).id;
    if (!hasLeader || !(own === undefined || keepsId || this.#isSuccessor(endpoint, cluster))) {
      return false;
    }

    if (own !== undefined) {
      this.#members.forEach((address) => this.#former.add(address));
      this.#members = [];
      this.#wiped = isRestore || returns ? undefined : own;
    }

    this.name = cluster;
    this.#own.clear();
    this.#own.add(endpoint);
    this.#endSearch();
    return true;
  }

  #isOwn(endpoint: string): boolean {
    return this.#own.has(endpoint) && !this.#left.has(endpoint);
  }

  #rejectSuccessors(): void {
    for (const [endpoint, { cluster, isRestore }] of this.#replaced) {
      if (!this.#isOwn(endpoint)) {
        this.#foreign.add(cluster);
      } else if (!isRestore) {
        this.#own.delete(endpoint);
      }
    }
  }

  #isSuccessor(endpoint: string, cluster: string | undefined): boolean {
    const count = (name: string | undefined) => [...this.#tried.values()].filter((found) => found === name).length;
    return this.#replaced.has(endpoint) && this.#tried.size === this.#endpointCount && count(cluster) > count(this.name);
  }

  #endSearch(): void {
    this.#replaced.clear();
    this.#tried.clear();
  }
}
