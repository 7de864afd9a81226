/**
 * `greenwave generate`: writes tests of XState machines, made from the machines themselves, and
 * reports how much of each chart they cover. It takes the machines of Greenwave and those of any
 * module.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Table from 'cli-table3';
import pc from 'picocolors';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { assertWritableFile, makeWritableFolder } from '../../runtime/files/system-errors.ts';
import { printer } from '../../runtime/io/process-io.ts';
import type { Coverage, ElementKind } from '../../simulation/test-generator/coverage.ts';
import { allMachines } from '../../simulation/test-generator/event-domains/all-machines.ts';
import { type Generated, generatePaths } from '../../simulation/test-generator/generate.ts';
import { sourceOf } from '../../simulation/test-generator/test-source.ts';
import { DocumentedCommand } from '../options/documented-command.ts';
import {
  isModule,
  type Origin,
  originOfOwnMachine,
  readMachines,
} from '../verify/user-machines.ts';

interface Options {
  readonly output: string;
  readonly check?: true;
  readonly coverage?: true;
  readonly chart?: string;
  readonly json?: true;
}

export const generateCommand: DocumentedCommand = new DocumentedCommand('generate')
  .argument(
    '[machine...]',
    'modules that export machines, or machines of Greenwave (default: all of these)',
  )
  .option('-o, --output <dir>', 'folder to write to', 'test/generated')
  .option('--check', 'write nothing; fail if a file there is out of date')
  .option('--coverage', 'write nothing; show how much of each chart is covered')
  .option('--chart <file>', 'also write the coverage to a file for the page')
  .option('--json', 'print what is covered as JSON lines')
  .document({
    examples: [
      {
        does: 'Show how much of the election machine its tests cover',
        run: 'greenwave generate election --coverage',
        prints: `┌──────────┬──────────┬─────────────┬────────────────┬──────┬────────────────────────┐
│ machine  │ states   │ transitions │ guard outcomes │ rows │ steps tried            │
├──────────┼──────────┼─────────────┼────────────────┼──────┼────────────────────────┤
│ election │ 10 of 10 │ 55 of 55    │ 102 of 102     │ 350  │ 10,105, at most 9 deep │
└──────────┴──────────┴─────────────┴────────────────┴──────┴────────────────────────┘`,
      },
      {
        does: 'Write tests for your own machine',
        run: 'greenwave generate ./machine.js -o test',
        needs: 'a module that exports a machine',
      },
    ],
    exits: {
      0: 'everything is covered, or has a reason why not',
      1: 'something is not covered, and has no reason',
    },
  })
  .action(async (names: readonly string[], options: Options) => {
    const { chart, output, check, coverage } = options;
    if (!check && !coverage) {
      makeWritableFolder(output);
      if (chart !== undefined) assertWritableFile(chart);
    }
    const origins = await choose(names, output);
    const all = origins.map((origin) => ({ origin, ...generateOf(origin) }));
    const files = new Map(
      all.map(({ origin, suite }) => [fileOf(origin, options), sourceOf(suite, origin)]),
    );
    if (chart !== undefined) files.set(chart, chartText(all, chart));
    if (!coverage) put(files, options);
    tell(all, options);
  });

const fileOf = ({ machine }: Origin, { output }: Options) => join(output, `${machine}.test.ts`);

const generateOf = ({ machine: name, subject }: Origin): Generated =>
  generatePaths(name, subject.machine, subject.eventDomain);

/** Machines by name, or all that a module exports. */
const choose = async (names: readonly string[], output: string): Promise<Origin[]> => {
  const unknown = names.filter(
    (name) => !isModule(name) && !allMachines.some((one) => one.name === name),
  );
  if (unknown.length > 0) {
    const known = allMachines.map(({ name }) => name).join(', ');
    throw new OperatorError(
      `no machine ${unknown.join(', ')}; there are ${known}; a module is named by its path, ./machine.js`,
    );
  }
  const modules = await Promise.all(
    names.filter(isModule).map((path) => readMachines(path, output)),
  );
  const chosen = allMachines.filter(({ name }) => names.length === 0 || names.includes(name));
  return [...chosen.map((one) => originOfOwnMachine(one, output)), ...modules.flat()];
};

/**
 * The coverage for the page: how many cases go through each state and transition. Entries of other
 * machines in the file are kept.
 */
const chartText = (all: readonly Generated[], file: string): string => {
  const fresh = all.map(({ suite: { counts }, coverage: { machine, uncovered } }) => ({
    machine,
    counts,
    uncovered,
  }));
  const byMachine = new Map([...chartIn(file), ...fresh].map((one) => [one.machine, one]));
  return `${JSON.stringify([...byMachine.values()])}\n`;
};

const chartIn = (file: string): { machine: string }[] => {
  const text = readOr(file);
  if (text === '') return [];
  try {
    return JSON.parse(text) as { machine: string }[];
  } catch {
    throw new OperatorError(
      `${file} is there, and no chart of coverage; remove it, or name another`,
    );
  }
};

const put = (files: ReadonlyMap<string, string>, { check }: Options): void => {
  if (!check) {
    for (const [file, text] of files) writeFileSync(file, text);
    return;
  }
  const stale = [...files].flatMap(([file, text]) => (readOr(file) === text ? [] : [file]));
  if (stale.length > 0) {
    throw new OperatorError(`not up to date: ${stale.join(', ')}; run this without --check`);
  }
};

const readOr = (file: string): string => {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
};

const tell = (all: readonly Generated[], { json }: Options): void => {
  const print = printer();
  if (json) for (const line of coverageLines(all)) print(JSON.stringify(line));
  else print(coverageTable(all));
  if (!all.every(({ coverage }) => isComplete(coverage))) process.exitCode = 1;
};

const KINDS: readonly ElementKind[] = ['state', 'transition', 'guard'];

/**
 * Whether everything uncovered has a reason, and no reason is given for something that is covered.
 */
const isComplete = ({ uncovered, needless }: Coverage): boolean =>
  uncovered.every(({ reason }) => reason !== undefined) && needless.length === 0;

const countOf = ({ covered, uncovered }: Coverage, kind: ElementKind): string => {
  const here = covered.filter((place) => place.kind === kind).length;
  const excused = uncovered.filter((place) => place.kind === kind && place.reason).length;
  const all = uncovered.filter((place) => place.kind === kind).length + here;
  const text = `${here}${excused > 0 ? ` + ${excused}` : ''} of ${all}`;
  return here + excused === all ? pc.green(text) : pc.red(text);
};

const coverageTable = (all: readonly Generated[]): string => {
  const table = new Table({
    head: ['machine', 'states', 'transitions', 'guard outcomes', 'rows', 'steps tried'],
    style: { head: [], border: [] },
  });
  for (const { coverage, suite } of all) {
    const counts = KINDS.map((kind) => countOf(coverage, kind));
    const { steps, depth } = coverage;
    const tried = `${steps.toLocaleString('en')}, at most ${depth} deep`;
    table.push([coverage.machine, ...counts, String(suite.steps), tried]);
  }
  const notes = all.flatMap(({ coverage }) => notesOn(coverage));
  return [table.toString(), ...notes].join('\n');
};

const notesOn = ({ machine, uncovered, needless, isExhausted }: Coverage): string[] => [
  ...uncovered.map(({ kind, name, reason }) => {
    const bound = isExhausted ? 'nothing within the bound leads there' : 'not reached';
    const line = `${machine}, ${kind} ${name}: ${reason ?? bound}`;
    return reason === undefined ? pc.red(line) : pc.yellow(line);
  }),
  ...needless.map((name) => pc.red(`${machine}: ${name} is said to be unreachable, and is not`)),
];

const coverageLines = (all: readonly Generated[]): object[] =>
  all.map(({ suite, coverage: { covered, uncovered, ...rest } }) => ({
    kind: 'coverage',
    ...rest,
    rows: suite.steps,
    covered: Object.fromEntries(
      KINDS.map((kind) => [kind, covered.filter((place) => place.kind === kind).length]),
    ),
    uncovered,
  }));
