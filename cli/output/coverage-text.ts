/** Formats the coverage that `greenwave generate` reports, as a table or as JSON lines. */

import { styleText } from 'node:util';
import { formatTable, type TableRow } from '../../runtime/io/fitted-table.ts';
import { quoteLocalArgument } from '../../runtime/io/local-command.ts';
import type { TestFile } from '../../xstate-tools/test-generator/command/test-files.ts';
import type { Coverage, ElementKind } from '../../xstate-tools/test-generator/coverage.ts';

const KINDS: readonly ElementKind[] = ['state', 'transition', 'guard'];

const formatCoveredCount = ({ covered, uncovered }: Coverage, kind: ElementKind): string => {
  const coveredCount = covered.filter((element) => element.kind === kind).length;
  const declaredUnreachable = uncovered.filter(
    (element) => element.kind === kind && element.reason,
  ).length;
  const total = uncovered.filter((element) => element.kind === kind).length + coveredCount;
  const text = `${coveredCount}${declaredUnreachable > 0 ? ` + ${declaredUnreachable}` : ''} of ${total}`;
  return coveredCount + declaredUnreachable === total
    ? styleText('green', text)
    : styleText('red', text);
};

export const formatCoverageTable = (all: readonly TestFile[]): string => {
  const head = ['machine', 'states', 'transitions', 'guard outcomes', 'rows', 'steps explored'];
  const rows: TableRow[] = [];
  for (const { coverage, suite } of all) {
    const counts = KINDS.map((kind) => formatCoveredCount(coverage, kind));
    const { steps, depth } = coverage;
    const explored = `${steps.toLocaleString('en')}, max depth ${depth}`;
    rows.push([coverage.machine, ...counts, String(suite.steps), explored]);
  }
  const notes = all.flatMap(({ coverage }) => formatNotes(coverage));
  return [formatTable(head, rows), ...notes].join('\n');
};

const DEFAULT_HINT =
  'the search tried only the given inputs and events; a guard may need others, or read state outside the machine';

const formatNotes = ({ machine, uncovered, needless, limits }: Coverage): string[] => [
  ...uncovered.map(({ kind, name, reason, isUnreachable }) => {
    const defaultReason = isUnreachable ? 'unreachable in the statechart' : 'not reached';
    const line = `${machine}, ${kind} ${name}: ${reason ?? defaultReason}`;
    return reason === undefined ? styleText('red', line) : styleText('yellow', line);
  }),
  ...(limits.length > 0 ? limits : [DEFAULT_HINT])
    .filter(() =>
      uncovered.some(({ reason, isUnreachable }) => reason === undefined && !isUnreachable),
    )
    .map((limit) => `${machine}: ${limit}`),
  ...needless.map((name) =>
    styleText('red', `${machine}: ${name} is declared unreachable, but was reached`),
  ),
];

export const toCoverageLines = (all: readonly TestFile[]): object[] =>
  all.map(({ file, suite, coverage: { covered, uncovered, ...rest } }) => ({
    kind: 'coverage',
    ...rest,
    file,
    rows: suite.steps,
    covered: Object.fromEntries(
      KINDS.map((kind) => [kind, covered.filter((element) => element.kind === kind).length]),
    ),
    uncovered,
  }));

/** Says where the generated tests are, and how to run them. */
export const formatTestLocation = (folder: string): string =>
  `The tests are in ${folder}. Run them with \`npx vitest run ${quoteLocalArgument(folder)}\`.`;
