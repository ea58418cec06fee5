// A worker that imports the package records its commands in the file of their lock's `env`. That also identifies those that hide their
// mark. Each line has an id and a start time.
import { closeSync, constants, fstatSync, openSync, readSync, writeSync } from "node:fs";
import { attempt, type Process } from "./processes.js";

/** The guard has read the older lines. */
const TAIL_BYTES = 16_384;

/** Stands for a command of `execSync`, whose id is known only after its end. */
export const UNKNOWN: Process = { pid: 0, startedAt: 0 };

export function writeRecord(file: string, { pid, startedAt }: Process): void {
  withFile(file, constants.O_WRONLY | constants.O_APPEND, (handle) => writeSync(handle, `(${pid} ${startedAt})\n`));
}

export function readRecords(file: string | undefined): Process[] {
  const text = file && withFile(file, constants.O_RDONLY, (handle) => {
    const { size } = fstatSync(handle);
    const tail = Buffer.alloc(Math.min(size, TAIL_BYTES));
    return tail.toString("latin1", 0, readSync(handle, tail, { position: size - tail.length }));
  });
  return [...(text ?? "").matchAll(/\((\d+) (\d+)\)/g)].map(([, pid, startedAt]) => ({ pid: Number(pid), startedAt: Number(startedAt) }));
}

function withFile<T>(file: string, flags: number, use: (handle: number) => T): T | undefined {
  return attempt(() => {
    const handle = openSync(file, flags);
    try {
      return use(handle);
    } finally {
      closeSync(handle);
    }
  });
}
