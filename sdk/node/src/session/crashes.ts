import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import { join, resolve } from "node:path";

const EXTENSION = ".sessions";

/** A hexadecimal lease id and a line end. */
const LINE_LENGTH = 17;

/** The types of NFS, SMB, CIFS, SMB2, Ceph, 9P, AFS and FUSE. */
const NETWORK_SYSTEMS = [0x6969, 0x517b, 0xff534d42, 0xfe534d42, 0xc36400, 0x1021997, 0x5346414f, 0x65735546];

/**
 * Lists the leases of a client in a file that the process keeps locked, in the format of SessionFile.cs. The kernel releases the lock
 * when the process has ended, so `coordctl run` or the next process can prove the crash, and revoke the leases.
 */
export class SessionFile {
  readonly #directory: string;
  readonly #path: string;
  readonly #file: number;
  readonly #start: number;
  readonly #lines = new Map<bigint, number>();
  readonly #freeLines: number[] = [];

  constructor(directory: string) {
    this.#directory = resolve(directory);
    fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
    if (NETWORK_SYSTEMS.includes(fs.statfsSync(directory).type >>> 0)) {
      throw new Error("it is on a network file system, where a running process can lose its lock");
    }

    // Other processes see the file only when it is locked.
    const draft = join(this.#directory, randomUUID());
    this.#path = draft + EXTENSION;
    this.#file = fs.openSync(draft, "wx+");
    try {
      const identity = tryLock(this.#file);
      if (!identity || findAbandoned(draft)) {
        throw new Error("its files cannot be locked, or the program flock is missing");
      }

      this.#start = fs.writeSync(this.#file, `${identity}\n`);
      fs.renameSync(draft, this.#path);
    } catch (error) {
      fs.closeSync(this.#file);
      fs.rmSync(draft);
      throw error;
    }
  }

  /** Revokes the leases of the processes that have ended. */
  async recover(revoke: (lease: bigint) => Promise<boolean>): Promise<void> {
    for (const name of fs.readdirSync(this.#directory)) {
      const path = join(this.#directory, name);
      const leases = name.endsWith(EXTENSION) && path !== this.#path && findAbandoned(path);
      if (leases && (await Promise.all(leases.map(revoke))).every(Boolean)) {
        fs.rmSync(path, { force: true });
      }
    }
  }

  add(lease: bigint): void {
    this.#lines.set(lease, this.#freeLines.pop() ?? this.#lines.size);
    this.show(lease, true);
  }

  /** Writes the line of a lease, or zeros, which are no id. */
  show(lease: bigint, isShown: boolean): void {
    const [line, text] = [this.#lines.get(lease), (isShown ? lease : 0n).toString(16).padStart(16, "0")];
    try {
      void (line === undefined || fs.writeSync(this.#file, `${text}\n`, this.#start + line * LINE_LENGTH));
    } catch {
      // The disk is full. After a crash, this lease expires.
    }
  }

  remove(lease: bigint): void {
    if (this.#lines.has(lease)) {
      this.#freeLines.push(this.#lines.get(lease)!);
      this.#lines.delete(lease);
    }
  }

  discard(): void {
    try {
      fs.unlinkSync(this.#path);
    } catch {
      // The directory was removed.
    }
  }

  /** A file with leases stays locked, because their work can run until the process ends. */
  close(): void {
    if (this.#lines.size === 0) {
      fs.rm(this.#path, () => fs.closeSync(this.#file));
    }
  }
}

/** Returns the leases of a process that has ended, and none for a copy of its file. Returns nothing if the process may run. */
function findAbandoned(path: string): bigint[] | undefined {
  let file: number | undefined;
  try {
    const identity = tryLock((file = fs.openSync(path, "r")));
    const [first, ...lines] = fs.readFileSync(file, "ascii").split("\n");
    const leases = lines.filter((line) => first === identity && /^[\da-f]{16}$/.test(line));
    return identity ? leases.map((line) => BigInt(`0x${line}`)).filter(Boolean) : undefined;
  } catch {
    // The file belongs to another user, or was just deleted.
    return undefined;
  } finally {
    if (file !== undefined) {
      fs.closeSync(file);
    }
  }
}

/** Locks a file, and returns its identity. Node lacks flock(2), but the lock belongs to the open file, and so outlives the child. */
function tryLock(file: number): string | undefined {
  if (spawnSync("flock", ["-xn", "3"], { stdio: ["ignore", "ignore", "ignore", file] }).status !== 0) {
    return undefined;
  }

  const { dev, ino } = fs.fstatSync(file, { bigint: true });
  const [major, minor] = [(dev >> 8n) & 0xfffn, (dev & 0xffn) | ((dev >> 12n) & 0xffffff00n)];
  const boot = fs.readFileSync("/proc/sys/kernel/random/boot_id", "ascii").trim();
  return `${boot} ${((minor << 32n) | major).toString(16)} ${ino.toString(16)}`;
}
