/**
 * Generates the mutation scores in test/README.md and the list of surviving mutants with their
 * reasons.
 */
import { generateMutations, SUBJECTS, suitesOf, TEST_SUITES, type TestSuite } from './subjects.ts';
import { isComplete, listSurvivors, survivors } from './survivors.ts';

const TITLES: Readonly<Record<TestSuite, string>> = {
  generated: 'by the generated tests',
  byHand: 'by the hand-written tests',
};

const formatScore = (killed: number, total: number): string =>
  `${killed} of ${total} (${((100 * killed) / total).toFixed(1)} %)`;

export const mutantScores = (): string =>
  [
    `| Mutated | Killed ${TITLES.generated} | Excluding equivalent mutants |`,
    '|---|---|---|',
    ...SUBJECTS.map((machine) => {
      const total = generateMutations(machine).length;
      const { alive, equivalent } = listSurvivors(survivors[machine].generated);
      const killed = total - alive.length;
      const cells = [formatScore(killed, total), formatScore(killed, total - equivalent.length)];
      return `| ${machine} | ${cells.join(' | ')} |`;
    }),
  ].join('\n');

export const mutantReport = (): string =>
  [
    ...TEST_SUITES.flatMap((suite) => [
      `## Not killed ${TITLES[suite]}`,
      ...SUBJECTS.filter((machine) => suitesOf(machine).includes(suite)).flatMap((machine) => {
        const lines = Object.entries(survivors[machine][suite]).map(
          ([reason, names]) => `- ${reason} (${names.length}) ${names.map(formatCode).join(', ')}`,
        );
        const note = isComplete(machine, suite) ? '' : ' (an incomplete list)';
        return [`**${machine}**${note}\n\n${lines.join('\n')}`];
      }),
    ]),
  ].join('\n\n');

const formatCode = (name: string): string => `\`${name}\``;
