import { readSync } from "node:fs";
import type { Socket } from "node:net";
import type { Answer, Message, Report } from "./order.js";

/** A guard that takes longer is frozen. */
const ANSWER_MS = 3000;

/** The holder's ends of the pipes to the guard's process. */
export class Channel {
  hasWorked = false;
  hasEnded = false;
  #rest = Buffer.alloc(0);
  #questions = 0;
  #answer: Answer | undefined;

  constructor(readonly input: Socket, readonly output: Socket, readonly onReport: (report: Report) => void) {
    output.on("data", (chunk: Buffer) => this.#receive(chunk));
  }

  send(message: Message): void {
    this.input.write(`${JSON.stringify(message)}\n`);
  }

  /** Waits for the answer without the event loop. That also keeps a loop of commands from filling the pipes. */
  ask(): Answer | undefined {
    const [question, deadline] = [++this.#questions, performance.now() + ANSWER_MS];
    this.send({ question });
    while (this.#answer?.question !== question) {
      this.hasEnded = !this.#tryRead();
      if (this.hasEnded || this.input.writableLength > 0 || performance.now() > deadline) {
        return undefined;
      }
    }

    return this.#answer;
  }

  close(): void {
    this.input.end();
  }

  /** Returns false if the guard has ended. */
  #tryRead(): boolean {
    try {
      const [{ fd }, buffer] = [Reflect.get(this.output, "_handle") as { fd: number }, Buffer.allocUnsafe(4000)];
      const size = readSync(fd, buffer);
      this.#receive(buffer.subarray(0, size));
      return size > 0;
    } catch (error) {
      const isEmpty = (error as NodeJS.ErrnoException).code === "EAGAIN";
      void (isEmpty && Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0.25));
      return isEmpty;
    }
  }

  #receive(chunk: Buffer): void {
    const bytes = Buffer.concat([this.#rest, chunk]);
    const end = bytes.lastIndexOf("\n") + 1;
    [this.#rest, this.hasWorked] = [bytes.subarray(end), this.hasWorked || end > 0];
    for (const line of bytes.toString("utf8", 0, end).split("\n").filter(Boolean)) {
      const message = JSON.parse(line) as Report | Answer;
      if ("question" in message) {
        this.#answer = message;
      } else {
        this.onReport(message);
      }
    }
  }
}
