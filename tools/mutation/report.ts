/**
 * Generates the mutation scores in docs/testing.md and the list of surviving mutants with their
 * reasons.
 */
import { JUDGES, type Judge, mutationsOf, SUBJECTS } from './subjects.ts';
import { survivors, survivorsIn } from './survivors.ts';

const TITLES: Readonly<Record<Judge, string>> = {
  generated: 'by the generated tests',
  byHand: 'by the hand-written tests',
};

const share = (killed: number, all: number): string =>
  `${killed} of ${all} (${((100 * killed) / all).toFixed(1)} %)`;

export const mutantScores = (): string =>
  [
    `| Machine | Killed ${TITLES.generated} | Excluding equivalent mutants | Killed ${TITLES.byHand} |`,
    '|---|---|---|---|',
    ...SUBJECTS.map((machine) => {
      const all = mutationsOf(machine).length;
      const { alive, equivalent } = survivorsIn(survivors[machine].generated);
      const byHand = survivorsIn(survivors[machine].byHand);
      const killed = all - alive.length;
      const cells = [
        share(killed, all),
        share(killed, all - equivalent.length),
        share(all - byHand.alive.length, all),
      ];
      return `| ${machine} | ${cells.join(' | ')} |`;
    }),
  ].join('\n');

export const mutantReport = (): string =>
  [
    ...JUDGES.flatMap((judge) => [
      `## Not killed ${TITLES[judge]}`,
      ...SUBJECTS.flatMap((machine) => {
        const lines = Object.entries(survivors[machine][judge]).map(
          ([meaning, names]) => `- ${meaning} (${names.length}) ${names.map(quoted).join(', ')}`,
        );
        return [`**${machine}**\n\n${lines.join('\n')}`];
      }),
    ]),
  ].join('\n\n');

const quoted = (name: string): string => `\`${name}\``;
