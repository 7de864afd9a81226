/** Formats the coverage that `greenwave generate` reports, as a table or as JSON lines. */

import Table from 'cli-table3';
import pc from 'picocolors';
import type { Coverage, ElementKind } from '../../simulation/test-generator/coverage.ts';
import type { Generated } from '../../simulation/test-generator/generate.ts';

const KINDS: readonly ElementKind[] = ['state', 'transition', 'guard'];

const countOf = ({ covered, uncovered }: Coverage, kind: ElementKind): string => {
  const here = covered.filter((place) => place.kind === kind).length;
  const excused = uncovered.filter((place) => place.kind === kind && place.reason).length;
  const all = uncovered.filter((place) => place.kind === kind).length + here;
  const text = `${here}${excused > 0 ? ` + ${excused}` : ''} of ${all}`;
  return here + excused === all ? pc.green(text) : pc.red(text);
};

export const coverageTable = (all: readonly Generated[]): string => {
  const table = new Table({
    head: ['machine', 'states', 'transitions', 'guard outcomes', 'rows', 'steps explored'],
    style: { head: [], border: [] },
  });
  for (const { coverage, suite } of all) {
    const counts = KINDS.map((kind) => countOf(coverage, kind));
    const { steps, depth } = coverage;
    const tried = `${steps.toLocaleString('en')}, max depth ${depth}`;
    table.push([coverage.machine, ...counts, String(suite.steps), tried]);
  }
  const notes = all.flatMap(({ coverage }) => notesOn(coverage));
  return [table.toString(), ...notes].join('\n');
};

const notesOn = ({ machine, uncovered, needless, isExhausted }: Coverage): string[] => [
  ...uncovered.map(({ kind, name, reason }) => {
    const bound = isExhausted ? 'unreachable within the search bound' : 'not reached';
    const line = `${machine}, ${kind} ${name}: ${reason ?? bound}`;
    return reason === undefined ? pc.red(line) : pc.yellow(line);
  }),
  ...needless.map((name) => pc.red(`${machine}: ${name} is declared unreachable, but was reached`)),
];

export const coverageLines = (all: readonly Generated[]): object[] =>
  all.map(({ suite, coverage: { covered, uncovered, ...rest } }) => ({
    kind: 'coverage',
    ...rest,
    rows: suite.steps,
    covered: Object.fromEntries(
      KINDS.map((kind) => [kind, covered.filter((place) => place.kind === kind).length]),
    ),
    uncovered,
  }));
