/**
 * Compiled code in a folder, a file for each module. V8 rejects code of another version or other
 * flags. But it compares only the length of the source, and would run damaged code, so each file
 * begins with a checksum of the source and the code.
 */
import type { Script } from 'node:vm';
import type { ScriptOf } from './module-compiler.ts';

// An `import` of a module of Node.js would load all that it can load.
const fs = process.getBuiltinModule('node:fs');
const vm = process.getBuiltinModule('node:vm');
const { crc32 } = process.getBuiltinModule('node:zlib');

const CHECKSUM_BYTES = 4;
/** Five times the code of all machines. Longer code counts as damaged. */
const CODE_BYTES_MAX = 2 * 1024 * 1024;

const placeOf = (folder: string, file: string) => `${folder}/${crc32(file).toString(16)}`;

/** Kept code knows the name of its file, for stack traces. */
const checksumOf = (file: string, text: string, code: Uint8Array): number =>
  crc32(code, crc32(text, crc32(file)));

/** V8 copies what it needs, so all files pass one buffer. Only the part that is used takes memory. */
const passing = Buffer.allocUnsafeSlow(CODE_BYTES_MAX);

/** The bytes of a file, which hold until the next call. */
const briefBytesOf = (file: string): Buffer => {
  const descriptor = fs.openSync(file, 'r');
  try {
    return passing.subarray(0, fs.readSync(descriptor, passing));
  } finally {
    fs.closeSync(descriptor);
  }
};

/** Makes scripts of the code in a folder, where it is whole and was made from the same text. */
export const keptScripts =
  (folder: string): ScriptOf =>
  (file, text) => {
    try {
      const kept = briefBytesOf(placeOf(folder, file));
      const cachedData = kept.subarray(CHECKSUM_BYTES);
      if (kept.readUInt32BE() !== checksumOf(file, text, cachedData)) return undefined;
      return new vm.Script(text, { filename: file, cachedData });
    } catch {
      return undefined; // None is kept, or it cannot be read.
    }
  };

/** A script from kept code cannot call `import()`. Lines of comments name types in this way. */
const hasImportCall = (text: string): boolean =>
  text.split('\n').some((line) => /(?<![.\w])import\(/.test(line) && !/^\s*(\/\*)?\*/.test(line));

/** Compiles scripts, to keep their code later. */
export class CodeRecorder {
  readonly #compiled = new Map<string, { readonly text: string; readonly script: Script }>();

  scriptOf: ScriptOf = (file, text) => {
    if (hasImportCall(text)) return undefined;
    const script = new vm.Script(text, { filename: file });
    this.#compiled.set(file, { text, script });
    return script;
  };

  /** Keeps the code of all scripts, with that of each function that has run so far. */
  write(folder: string): void {
    fs.mkdirSync(folder, { recursive: true });
    for (const [file, { text, script }] of this.#compiled) {
      const code = script.createCachedData();
      const checksum = Buffer.alloc(CHECKSUM_BYTES);
      checksum.writeUInt32BE(checksumOf(file, text, code));
      fs.writeFileSync(placeOf(folder, file), Buffer.concat([checksum, code]));
    }
  }
}
