import { createRequire } from "node:module";

const scope = globalThis as { require?: unknown };
const isMissing = scope.require === undefined;
if (isMissing) {
  scope.require = createRequire(process.execPath);
}

export function removeRequire(): void {
  if (isMissing) {
    delete scope.require;
  }
}
