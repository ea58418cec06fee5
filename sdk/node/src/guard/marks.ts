// A mark is an environment variable with a unique name. Descendants inherit it, so it identifies them after their parent has ended.
import { randomBytes } from "node:crypto";

const PREFIX = "COORDINATION_MARK_";

export function createMark(): string {
  return PREFIX + randomBytes(8).toString("hex");
}

export function isMark(name: string): boolean {
  return name.startsWith(PREFIX);
}

/** Returns the marks and their values among `NAME=VALUE` pairs, without those that this process has inherited. */
export function findNewMarks(variables: string[] = []): Map<string, string> {
  const marks = variables.filter(isMark).map((pair) => pair.split(/=(.*)/s, 2) as [string, string]);
  return new Map(marks.filter(([name]) => process.env[name] === undefined));
}
