import { CoordinationError, hasStatus } from "./errors.js";
import { backoffMs, duration, Moment, pause } from "./time.js";
import type { Transport } from "./transport.js";

/** The part of the TTL that the client relies on. The rest allows for clocks that run at different rates. */
const TRUSTED_SHARE = 0.9;

/** Timers stand still while the machine is suspended, so the deadline is checked at least this often. */
const CHECK_MS = 1000;

interface SessionResponse {
  lease_id: string;
  ttl: string;
}

/**
 * A lease that is renewed in the background. It counts as lost before a member can let it expire: its deadline is measured from the
 * sending of the last confirmed request. A lost session stays lost.
 */
export class Session {
  readonly id: string;
  readonly ttlMs: number;
  readonly #transport: Transport;
  readonly #lost = new AbortController();
  #confirmed: Moment;
  #timer: NodeJS.Timeout | undefined;
  #ending: Promise<void> | undefined;
  #isStopped = false;

  private constructor(transport: Transport, response: SessionResponse, sent: Moment) {
    this.id = response.lease_id;
    this.ttlMs = parseFloat(response.ttl) * 1000;
    this.#transport = transport;
    this.#confirmed = sent;
    this.#watchDeadline();
    void this.repeat(() => this.#renew());
  }

  static open(transport: Transport, ttlMs: number, signal: AbortSignal): Promise<Session> {
    return transport.retry(async () => {
      const sent = new Moment();
      const body = { ttl: duration(ttlMs) };
      return new Session(transport, await transport.send({ method: "POST", path: "/v1/sessions", body }, signal), sent);
    }, signal);
  }

  /** Aborts when the session is lost or ended. */
  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  /** Reads the clock, so it is also right directly after a pause of the process. */
  get remainingMs(): number {
    const remaining = this.ttlMs * TRUSTED_SHARE - this.#confirmed.elapsedMs;
    if (remaining <= 0) {
      this.lose("no member confirmed a renewal of the session in time");
    }

    return this.signal.aborted ? 0 : remaining;
  }

  lose(reason: string): void {
    clearTimeout(this.#timer);
    this.#lost.abort(new CoordinationError(reason));
  }

  /** Calls back when the session is lost, but not when its owner ends it. */
  onLost(callback: (reason: Error) => void): void {
    const notify = () => void (this.#isStopped || callback(this.signal.reason));
    if (this.signal.aborted) {
      notify();
    } else {
      this.signal.addEventListener("abort", notify);
    }
  }

  /** Repeats a step until the session is lost. A definite refusal of the step loses the session. */
  async repeat(step: () => Promise<void>): Promise<void> {
    let failures = 0;
    let isUserRejected = false;
    while (!this.signal.aborted) {
      try {
        await step();
        failures = 0;
        isUserRejected = false;
      } catch (error) {
        // A change of the users can outdate one sign-in. Each request signs in again, so a second 401 is definite.
        if (hasStatus(error, 403) || (hasStatus(error, 401) && isUserRejected)) {
          this.lose(`a member refused to confirm the session or its key: ${(error as Error).message}`);
        }

        isUserRejected = hasStatus(error, 401);

        // Other failures may pass. If they stop the renewals, the deadline ends the session.
        await pause(backoffMs(failures++), this.signal).catch(() => undefined);
      }
    }
  }

  /** Ends the session, which deletes its keys. If no member accepts that, the session expires. */
  end(): Promise<void> {
    this.#isStopped ||= this.remainingMs > 0;
    this.lose("the session was ended");
    this.#ending ??= this.#transport.call({ method: "DELETE", path: `/v1/sessions/${this.id}` }).then(() => undefined, () => undefined);
    return this.#ending;
  }

  #watchDeadline(): void {
    const remaining = this.remainingMs;
    if (remaining > 0) {
      this.#timer = setTimeout(() => this.#watchDeadline(), Math.min(remaining, CHECK_MS));
    }
  }

  async #renew(): Promise<void> {
    await pause(this.ttlMs / 3 - this.#confirmed.elapsedMs, this.signal);
    const sent = new Moment();
    try {
      await this.#transport.send({ method: "POST", path: `/v1/sessions/${this.id}/renew`, timeoutMs: this.ttlMs / 4 }, this.signal);
    } catch (error) {
      if (hasStatus(error, 404)) {
        this.lose("the session has expired or was revoked");
      }

      throw error;
    }

    if (this.remainingMs > 0) {
      this.#confirmed = sent;
    }
  }
}
