// Stores the compiled guard as text in dist/guard/program.js. A bundled application has no file from which to start it.
import { readFileSync, writeFileSync } from "node:fs";

const folder = new URL("dist/guard/", import.meta.url);
const files = new Set(["./main.js"]);
const modules = [];
for (const file of files) {
  const code = readFileSync(new URL(file, folder), "utf8");
  code.matchAll(/require\("(\.[^"]+)"\)/g).forEach((match) => files.add(match[1]));
  modules.push(`"${file}": (exports, require) => {\n${code}}`);
}

const program = `{
const modules = { ${modules.join(",\n")} }, loaded = {};
const load = (name) => (name in modules ? loaded[name] ?? (modules[name]((loaded[name] = {}), load), loaded[name]) : require(name));
load("./main.js");
}`;
writeFileSync(new URL("program.js", folder), `exports.PROGRAM = ${JSON.stringify(program)};\n`);
