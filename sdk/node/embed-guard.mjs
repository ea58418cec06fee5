// Stores the compiled guard as text in dist/guard/program.js. A bundled application has no file from which to start it.
import { readFileSync, writeFileSync } from "node:fs";
import { posix } from "node:path";

const folder = new URL("dist/", import.meta.url);
const files = new Set(["guard/main.js"]);
const modules = [];
for (const file of files) {
  const code = readFileSync(new URL(file, folder), "utf8").replaceAll(/require\("(\.[^"]+)"\)/g, (_, relative) => {
    const name = posix.join(file, "..", relative);
    files.add(name);
    return `require("${name}")`;
  });
  modules.push(`"${file}": (exports, require) => {\n${code}}`);
}

const program = `{
const modules = { ${modules.join(",\n")} }, loaded = {};
const load = (name) => (name in modules ? loaded[name] ?? (modules[name]((loaded[name] = {}), load), loaded[name]) : require(name));
load("guard/main.js");
}`;

// Linux limits the size of an argument, and the text is one.
if (Buffer.byteLength(program) >= 128 * 1024) {
  throw new Error("the guard is too large for an argument; remove imports from src/guard");
}

writeFileSync(new URL("guard/program.js", folder), `exports.PROGRAM = ${JSON.stringify(program)};\n`);
