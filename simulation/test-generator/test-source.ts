/** Renders a test suite as the source of a human-readable Vitest file. */
import { canonicalText } from '../canonical-text.ts';
import type { Suite } from './case-selection.ts';
import type { MachineEvent } from './machine-run.ts';
import { extractConstants } from './shared-constants.ts';
import {
  formatTable,
  formatValue,
  IDENTIFIER_PATTERN,
  quote,
  toTemplateLiteral,
  Variation,
} from './source-layout.ts';
import { SourceValues } from './source-values.ts';

/** Options for `sourceOf`: the imports and the header comment of the generated test file. */
export interface SourceOptions {
  /** The machine's name, which appears in the file's header comment. */
  readonly machine: string;
  /** The machine's export name, and the import path of the module that exports it. */
  readonly exported: string;
  readonly from: string;
  /**
   * The import path of the module whose function replays generated tests. This is usually
   * `greenwave/generate`.
   */
  readonly library: string;
  /** The command that generates the file. It is quoted in the file's header comment. */
  readonly by: string;
  /**
   * The `alphabets` export of the machine's module. The test file imports it if an input or event
   * contains a value that has no literal, such as a function or an actor.
   */
  readonly alphabets?: unknown;
}

/** True for the first example event of a type, whose name is just its type. */
const isFirstOfItsType = ([name, { type }]: readonly [string, MachineEvent]) => name === type;

/**
 * Expresses an event as a copy of the first example event of the same type, with the differing
 * fields overridden. Returns the event unchanged if it lacks a field that the example has.
 */
const toVariation = (event: MachineEvent, base: MachineEvent | undefined): unknown => {
  if (!base || Object.keys(base).some((key) => event[key] === undefined)) return event;
  const differences = Object.entries(event).filter(
    ([key, value]) => canonicalText(value) !== canonicalText(base[key]),
  );
  return new Variation(`usual[${quote(event.type)}]`, Object.fromEntries(differences));
};

const formatImport = (bindings: string, from: string): string =>
  `${['import', bindings, 'from', quote(from)].join(' ')};`;

/**
 * Renders a generated suite as the source of a Vitest test file.
 *
 * @param suite - The suite that `generatePaths` returned.
 * @param options - The imports and the header comment of the file.
 * @returns The TypeScript source of the test file.
 * @example
 * ```ts
 * const source = sourceOf(suite, {
 *   machine: 'barrier',
 *   exported: 'barrierMachine',
 *   from: './barrier.js',
 *   library: 'greenwave/generate',
 *   by: 'npm run generate',
 * });
 * writeFileSync('barrier.test.ts', source);
 * ```
 */
export const sourceOf = (suite: Suite, options: SourceOptions): string =>
  renderTestFile(suite, options, { runner: 'vitest', hasTypes: true });

/** The identifiers that a test file declares or uses. */
const RESERVED_NAMES = `alphabets definitions default events expect given moves retold starts table
  test usual Date Error Map Set`.split(/\s+/);

/** Renders a test file that imports `test` and `expect` from the module `runner`. */
export const renderTestFile = (
  { words, situations }: Suite,
  options: SourceOptions,
  { runner, hasTypes }: { readonly runner: string; readonly hasTypes: boolean },
): string => {
  const { machine, exported, from, library, by } = options;
  const isIdentifier = IDENTIFIER_PATTERN.test(exported);
  const local = isIdentifier && !RESERVED_NAMES.includes(exported) ? exported : 'machine';
  const binding =
    local === exported ? local : `${isIdentifier ? exported : quote(exported)} as ${local}`;
  const sourceValues = new SourceValues(options.alphabets);
  const { starts: inputs, events: examples, ...settings } = words;
  const all = Object.entries(sourceValues.convert(examples) as typeof examples);
  const baseEvents = Object.fromEntries(all.filter(isFirstOfItsType));
  const others = all.filter((entry) => !isFirstOfItsType(entry));
  // A variation can reorder the fields, which only the large events of a node justify.
  const variations = Object.fromEntries(
    others.map(([name, event]) => [
      name,
      words.bus ? toVariation(event, baseEvents[event.type]) : event,
    ]),
  );
  const { constants, values } = extractConstants(
    [sourceValues.convert(inputs), baseEvents, variations],
    [...RESERVED_NAMES, local],
  );
  const settingsText = Object.entries(settings)
    .map(([key, value]) => `${key}: ${value}, `)
    .join('');
  const type = hasTypes ? ': string' : '';
  const [starts, usual, events] = values as readonly Readonly<Record<string, unknown>>[];
  const declarations = constants.map(([name, value]) => {
    const prefix = `const ${name} = `;
    return `${prefix}${formatValue(value, 0, prefix.length)};\n`;
  });
  const tables = situations.map(({ given, table }) => {
    const name = /['\\]/.test(given) ? JSON.stringify(given) : `'${given}'`;
    return `given(${name}, ${toTemplateLiteral(table)});\n`;
  });
  return `/**
 * ${`Generated by \`${by}\` from the machine ${machine}`.replaceAll('*/', '*\\/')}; do not edit.
 * Each test names the machine's input and the events that lead to a state. Each row applies one
 * more event to that state and lists the states entered, the effects (\`says\` is an emitted
 * event), the context changes, and the delays that start or end.
 */
${formatImport('{ expect, test }', runner)}
${formatImport(`{ ${sourceValues.usesAlphabets ? 'alphabets, ' : ''}${binding} }`, from)}
${formatImport('{ retold }', library)}

${declarations.join('')}${declarations.length > 0 ? '\n' : ''}const starts = ${formatTable(starts ?? {})};

/** Events by name. In a table, \`wait\` fires the next timer and \`stall N\` pauses for N ms. */
const usual = ${formatTable(usual ?? {})};
const events = ${formatTable(events ?? {}, '...usual')};

const given = (moves${type}, table${type}) =>
  test(moves, () => {
    const definitions = { ${settingsText}starts, events }${hasTypes ? ' as const' : ''};
    expect(retold(${local}, definitions, { given: moves, table })).toBe(table);
  });

${tables.join('\n')}`;
};
