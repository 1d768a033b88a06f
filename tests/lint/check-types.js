// Checks the types of the given files strictly. Unlike tsc, it does not report on the files that they import.
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const files = process.argv.slice(2);
const program = ts.createProgram(files, {
  allowJs: true,
  checkJs: true,
  module: ts.ModuleKind.ESNext,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  noEmit: true,
  strict: true,
  target: ts.ScriptTarget.ES2024,
  typeRoots: [fileURLToPath(new URL('node_modules/@types', import.meta.url))],
});

const diagnostics = files.flatMap(file => ts.getPreEmitDiagnostics(program, program.getSourceFile(file)));
if (diagnostics.length > 0) {
  console.error(ts.formatDiagnostics(diagnostics, ts.createCompilerHost({})));
  process.exitCode = 1;
}
