/** The header with the expected cluster in a request, and with the member's cluster in its response. */
export const CLUSTER_HEADER = "coordination-cluster";

/** A member that serves clients. Its id is in hexadecimal. */
export interface Member {
  id: string;
  clientUrls: string[];
}

/** Returns the id in a cluster's name, and the time of its last restore or 0. */
function parseName(name: string | undefined): { id: string; restored: number } {
  return { id: name?.split(";")[0] ?? "", restored: Number(name?.split(";restored=")[1]) || 0 };
}

/** Decides which cluster a client belongs to. ClusterPin.cs of the .NET client explains the rule. */
export class ClusterPin {
  name: string | undefined;
  #endpointCount: number;
  #hasChoice: boolean;
  #members: string[] | undefined;
  readonly #found = new Map<string, string | undefined>();
  readonly #former = new Map<string, string | undefined>();
  readonly #tried = new Map<string, string | undefined>();

  constructor(endpointCount: number) {
    this.#hasChoice = endpointCount > 1;
    this.#endpointCount = endpointCount;
  }

  /** Called when members were discovered, or have left. */
  setEndpointCount(count: number): void {
    this.#hasChoice ||= count > 1;
    this.#endpointCount = count;
    this.#tried.clear();
  }

  /** Called with the ids of the current members. Returns whether an unknown member has joined, or a known one has left. */
  setMembers(members: string[]): boolean {
    const [before, found] = [this.#members ?? members, new Set(this.#found.values())];
    this.#members = members;
    if (members.length >= new Set(this.#former.values()).size) {
      this.#former.clear();
    }

    return members.some((id) => !before.includes(id) && !found.has(id)) || before.some((id) => !members.includes(id) && found.has(id));
  }

  /** Records the endpoint that a member advertises. */
  locate(member: string, endpoint: string): void {
    this.#found.set(endpoint, member);
  }

  /** Records the result of a request. A failed request has no cluster. */
  observe(endpoint: string, cluster: string | undefined, hasLeader: boolean, member = ""): void {
    if (cluster !== undefined && cluster === this.name) {
      if (hasLeader) {
        this.#rejectOthers();
      }

      this.#found.set(endpoint, member);
      if (this.#tried.size > 0) {
        this.#tried.set(endpoint, cluster);
      }

      return;
    }

    const isCandidate = hasLeader && this.#canBeMember(endpoint);
    if (isCandidate || this.#tried.size > 0) {
      this.#tried.set(endpoint, cluster);
    }

    const isUndecided = this.name === undefined || !this.#hasChoice;
    if (isUndecided ? hasLeader : isCandidate && this.#isSuccessor(endpoint, cluster)) {
      this.#retireMembers();
      this.#found.set(endpoint, member);
      this.name = cluster;
      this.#tried.clear();
    }
  }

  #isSuccessor(endpoint: string, cluster: string | undefined): boolean {
    const found = this.#listMemberEndpoints().length;
    const size = this.#members === undefined ? found : Math.min(this.#members.length, this.#endpointCount);
    if (2 * found <= Math.min(size, this.#found.size)) {
      return false;
    }

    const count = this.#count(cluster);
    const isPreferred = this.#tried.size >= this.#endpointCount && count > this.#count(this.name);
    return this.#isRestore(cluster)
      ? isPreferred || parseName(cluster).id === parseName(this.name).id
      : isPreferred && this.#isMember(endpoint) && 2 * count > size;
  }

  #rejectOthers(): void {
    for (const [endpoint, cluster] of this.#tried) {
      if (cluster !== undefined && cluster !== this.name && !(this.#isRestore(cluster) && this.#isMember(endpoint))) {
        this.#found.set(endpoint, undefined);
        this.#former.delete(endpoint);
      }
    }

    this.#tried.clear();
  }

  #retireMembers(): void {
    this.#listMemberEndpoints().forEach((endpoint) => this.#former.set(endpoint, this.#found.get(endpoint)));
    this.#found.forEach((_, endpoint) => this.#found.set(endpoint, undefined));
    this.#members = undefined;
  }

  #isRestore(cluster: string | undefined): boolean {
    return parseName(cluster).restored > parseName(this.name).restored;
  }

  #isMember(endpoint: string): boolean {
    const member = this.#found.get(endpoint);
    return member !== undefined && (this.#members?.includes(member) ?? true);
  }

  #listMemberEndpoints(): string[] {
    return [...this.#found.keys()].filter((endpoint) => this.#isMember(endpoint));
  }

  #canBeMember(endpoint: string): boolean {
    return this.#isMember(endpoint) || this.#former.has(endpoint) || (this.#members === undefined && !this.#found.has(endpoint));
  }

  #count(cluster: string | undefined): number {
    return [...this.#tried].filter(([endpoint, found]) => found === cluster && this.#canBeMember(endpoint)).length;
  }
}
