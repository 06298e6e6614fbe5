// Type-checks JavaScript files by their JSDoc, as `tsc --checkJs --strict` does. Unlike that command,
// it reports nothing about the files that they import.
// Usage: node check_types.mjs FILE...
import { fileURLToPath } from "node:url";
import ts from "typescript";

const files = process.argv.slice(2);
const program = ts.createProgram(files, {
  allowJs: true,
  checkJs: true,
  strict: true,
  noEmit: true,
  skipLibCheck: true,
  target: ts.ScriptTarget.ES2023,
  module: ts.ModuleKind.ESNext,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  typeRoots: [fileURLToPath(new URL("node_modules/@types", import.meta.url))],
  types: ["node"],
});
const problems = files.flatMap(file => {
  const source = program.getSourceFile(file);
  if (!source) throw new Error(`cannot read ${file}`);
  return ts.getPreEmitDiagnostics(program, source);
});
process.stdout.write(
  ts.formatDiagnostics(problems, {
    getCurrentDirectory: process.cwd,
    getCanonicalFileName: name => name,
    getNewLine: () => "\n",
  }),
);
process.exitCode = problems.length > 0 ? 1 : 0;
