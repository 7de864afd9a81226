/**
 * Lets Node.js 20 take the scripts of CommonJS modules from somebody else. It has no public way for
 * that, so this replaces a method of its loader. Later versions do not need it.
 */
import type { Script } from 'node:vm';

const Module = process.getBuiltinModule('node:module');
const { sep } = process.getBuiltinModule('node:path');

interface Loaded {
  readonly exports: unknown;
  require(id: string): unknown;
  _compile(this: Loaded, text: string, file: string, format?: string): unknown;
}

/** Returns the script of a module, or undefined to leave the module to Node.js. */
export type ScriptOf = (file: string, text: string) => Script | undefined;

/** `scriptOf` gets the text of a function that runs the module. Its lines are those of the file. */
export const compileModulesBy = (scriptOf: ScriptOf): void => {
  const loader = Module.prototype as unknown as Loaded;
  const byNode = loader._compile;
  loader._compile = function (text, file, format) {
    const wrapped = `(function (exports, require, module, __filename, __dirname) {${text}\n})`;
    const script = format === 'module' ? undefined : scriptOf(file, wrapped);
    if (!script) return byNode.call(this, text, file, format);
    const require = Object.assign((id: string) => this.require(id), {
      // Hardly a module asks, and the function takes as long to make as a small module to load.
      resolve: (id: string) => Module.createRequire(file).resolve(id),
    });
    const { exports } = this;
    const folder = file.slice(0, file.lastIndexOf(sep));
    return script.runInThisContext().call(exports, exports, require, this, file, folder);
  };
};
