import { segment } from "../connection/http.js";
import type { Context } from "../context.js";
import { hasStatus, ignore, UnavailableError } from "../errors.js";
import { pause } from "../time.js";

const REFUSED_PAUSE_MS = 5000;

/** An instance of a service in the registry. */
export interface Instance {
  /** Unique within the service. */
  id: string;
  /** The host name or IP address. */
  address: string;
  port: number;
  /** Further ports by name. */
  ports: Record<string, number>;
  tags: string[];
  metadata: Record<string, string>;
  zone: string;
  version: string;
  /** The share of the traffic in relation to other instances. The default is 100. In results, it includes rollouts and splits. */
  weight: number;
}

/** An instance must match all given fields. */
export interface InstanceFilter {
  id?: string;
  tag?: string;
  zone?: string;
  version?: string;
}

type Listed = Instance & { status: string; draining: boolean; leader_token: string; split_weight?: number };

const tokenOf = (instance: Listed | null) => BigInt(instance?.leader_token ?? 0);

/** @internal */
export interface Snapshot {
  instances: Instance[];
  draining: Instance[];
  leader: Instance | null;
}

/** @internal */
export async function readService({ http }: Context, name: string, signal: AbortSignal): Promise<Snapshot> {
  const query = (more: string) =>
    http.call<{ instances: Listed[] }>({ method: "GET", path: `/v1/services/${segment(name)}?all=true${more}` }, signal);

  // Release 0.3 refuses the parameter.
  const { instances } = await query("&split=true").catch((error: unknown) => (hasStatus(error, 400) ? query("") : Promise.reject(error)));
  const leader = instances.reduce<Listed | null>((best, one) => (tokenOf(one) > tokenOf(best) ? one : best), null);
  const usable = instances.filter((one) => one.status !== "critical" && one.split_weight !== 0);
  usable.forEach((one) => (one.weight = one.split_weight ?? one.weight));
  return {
    instances: usable.filter((one) => !one.draining),
    draining: usable.filter((one) => one.draining),
    leader: leader?.status === "critical" ? null : leader,
  };
}

/** @internal An outage does not stop a program that starts. */
export async function readFirst(context: Context, name: string, signal: AbortSignal): Promise<Snapshot> {
  try {
    return await readService(context, name, signal);
  } catch (error) {
    if (!(error instanceof UnavailableError)) {
      throw error;
    }

    context.warn(`the service ${name} has no instances until a member responds`, error);
    return { instances: [], draining: [], leader: null };
  }
}

/** A watched copy of a service. It needs no request, and keeps its last state during an outage. */
export class Service {
  readonly name: string;
  #snapshot: Snapshot;

  /** @internal */
  constructor(context: Context, name: string, first: Snapshot) {
    this.name = name;
    this.#snapshot = first;
    void this.#follow(context);
  }

  /** The instances that accept work, with their effective weights. */
  get instances(): Instance[] {
    return [...this.#snapshot.instances];
  }

  /** The instance that has announced the latest leadership, or null. */
  get leader(): Instance | null {
    return this.#snapshot.leader;
  }

  /** Chooses an instance at random by weight, and a draining one only if no other matches. Throws an UnavailableError if none does. */
  pick(filter: InstanceFilter = {}): Instance {
    const matches = (one: Instance) =>
      (filter.tag === undefined || one.tags.includes(filter.tag)) &&
      (["id", "zone", "version"] as const).every((field) => filter[field] === undefined || filter[field] === one[field]);
    const found = [this.#snapshot.instances, this.#snapshot.draining].map((all) => all.filter(matches)).find((all) => all.length > 0);
    if (!found) {
      const wanted = Object.keys(filter).length > 0 ? ` with ${JSON.stringify(filter)}` : "";
      throw new UnavailableError(`the service ${this.name} has no usable instance${wanted}`);
    }

    let rest = Math.random() * found.reduce((sum, one) => sum + one.weight, 0);
    return found.find((one) => (rest -= one.weight) < 0) ?? found[Math.floor(Math.random() * found.length)]!;
  }

  async #follow(context: Context): Promise<void> {
    const [{ signal }, keys] = [context.closing, [`services/${this.name}/`, `services-rollouts/${this.name}`, "config/proxy/state"]];
    for (let hasWarned = false; !signal.aborted; ) {
      try {
        for await (const snapshot of context.watcher.follow(keys, () => readService(context, this.name, signal), signal)) {
          [this.#snapshot, hasWarned] = [snapshot, false];
        }
      } catch (error) {
        if (!hasWarned && !signal.aborted) {
          hasWarned = true;
          context.warn(`cannot follow the service ${this.name}; its last instances stay in use`, error);
        }

        await pause(REFUSED_PAUSE_MS, signal).catch(ignore);
      }
    }
  }
}
