/**
 * Injects a deliberate fault into the real machines: copies the project's source, replaces one code
 * fragment, and imports the copy together with its models, model checker and simulation. The
 * machines therefore need no test hooks, and everything except that fragment is the real code.
 *
 * The copy is JavaScript that Node.js loads itself, because Vite would take seconds for each copy.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { transformSync } from 'rolldown/utils';
import { onTestFinished } from 'vitest';
import { removeFolder } from '../../remove-folder.ts';
import { sampled } from '../../size.ts';
import { ROOT } from '../../source-text.ts';

/** A code fragment in a source file, and its replacement. */
export interface Sabotage {
  readonly file: string;
  /**
   * The fragment must occur exactly once, so that a source change cannot silently disable the
   * fault.
   */
  readonly replace: string;
  readonly by: string;
  /** A second replacement, for a rule that two independent checks keep. */
  readonly also?: Sabotage;
}

const COPIED = [
  'machines',
  'actors',
  'simulation',
  'cabinet',
  'platform',
  'protocol',
  'transport',
  'xstate-tools/compiler',
];
const COMMAND_FOLDERS = ['cli', 'runtime', 'formats', 'gateways', 'studies'];
/**
 * The copies must be inside the project so that package imports resolve. Git ignores this
 * directory.
 */
const COPIES_DIRECTORY = join(ROOT, '.greenwave', 'sabotage');

/** A copy of the source. */
export interface Copy {
  /** Imports a file of the copy by its path relative to the project root. */
  readonly load: (path: string) => Promise<unknown>;
}

/** The unchanged source. */
export const original: Copy = { load: (path) => import(join(ROOT, path)) };

const toJavaScriptPath = (file: string): string => file.replace(/\.ts$/, '.js');
const readSource = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

const compile = (file: string, source: string): string => {
  const { code, errors } = transformSync(file, source, {
    tsconfig: false,
    typescript: { rewriteImportExtensions: true },
  });
  if (errors.length > 0) throw errors[0];
  return code;
};

const compiledFolders = new Map<string, (readonly [file: string, code: string])[]>();

const compileFolder = (name: string) => {
  const files =
    compiledFolders.get(name) ??
    readdirSync(join(ROOT, name), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => join(name, file))
      .map((file) => [file, compile(file, readSource(file))] as const);
  compiledFolders.set(name, files);
  return files;
};

/** Returns the source of each file that the fault changes. */
const change = (
  { file, replace, by, also }: Sabotage,
  sources = new Map<string, string>(),
): Map<string, string> => {
  if (!COPIED.some((name) => file.startsWith(`${name}/`))) throw new Error(`${file} is not copied`);
  const parts = (sources.get(file) ?? readSource(file)).split(replace);
  if (parts.length !== 2) {
    throw new Error(`expected one occurrence in ${file}, found ${parts.length - 1}: ${replace}`);
  }
  sources.set(file, parts.join(by));
  return also ? change(also, sources) : sources;
};

const isSabotage = (value: unknown): value is Sabotage =>
  typeof value === 'object' && value !== null && 'replace' in value;

/**
 * Like `sampled`, for costly tests whose rows are or contain a `Sabotage`. It throws if the fragment
 * of any row has left the source, so the other rows cannot become outdated unnoticed.
 */
export const sampledFaults = <Row>(step: number, rows: readonly Row[]): Row[] => {
  for (const value of rows.flat()) if (isSabotage(value)) change(value);
  return sampled(step, rows);
};

const writeCopy = (sabotage: Sabotage, folders: readonly string[]): string => {
  const changed = [...change(sabotage)].map(([file, text]) => [file, compile(file, text)] as const);
  mkdirSync(COPIES_DIRECTORY, { recursive: true });
  const folder = mkdtempSync(join(COPIES_DIRECTORY, 'copy-'));
  onTestFinished(() => removeFolder(folder));
  for (const [file, code] of [...folders.flatMap(compileFolder), ...changed]) {
    mkdirSync(join(folder, dirname(file)), { recursive: true });
    writeFileSync(join(folder, toJavaScriptPath(file)), code);
  }
  return folder;
};

/** Copies the source and applies the replacement. The copy is removed when the test ends. */
export const copyOf = (sabotage: Sabotage): Copy => {
  const folder = writeCopy(sabotage, COPIED);
  return { load: (path) => import(join(folder, toJavaScriptPath(path))) };
};

/** Like `copyOf`, but with the commands. Returns the path of the copy's `greenwave` executable. */
export const copyCommands = (sabotage: Sabotage): string =>
  join(writeCopy(sabotage, [...COPIED, ...COMMAND_FOLDERS]), 'cli', 'greenwave.js');
