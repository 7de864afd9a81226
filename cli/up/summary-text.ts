/** Formats the last lines of `greenwave up`: its figures, what happened, and whether it was safe. */

import { styleText } from 'node:util';
import { pluralise } from '../../runtime/pluralise.ts';
import { joinWithAnd } from '../../visualizer/model/wording.ts';
import { formatLogLine, formatLogTime } from '../output/journal-text.ts';
import type { HistorySummary, Incident } from './run-history.ts';
import type { Summary, TrafficSummary } from './terminal-state.ts';

type RunSummary = Summary & { readonly traffic?: TrafficSummary };

const formatRepeats = (count: number): string => (count > 1 ? ` (${count} times)` : '');

/** Returns one sentence, in which subjects share a clause if the same happened to them. */
const formatIncidents = (incidents: readonly Incident[]): string => {
  const groups = Map.groupBy(incidents, ({ predicate, count }) => `${predicate[0]} ${count}`);
  const clauses = [...groups.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    const subjects = joinWithAnd([first, ...others].map(({ subject }) => subject));
    const [singular, plural] = first.predicate;
    return `${subjects} ${others.length > 0 ? plural : singular}${formatRepeats(first.count)}`;
  });
  const separator = clauses.some((clause) => clause.includes(',')) ? '; ' : ', ';
  const last = clauses.length > 1 ? `and ${clauses.at(-1)}` : clauses[0];
  // An id keeps its case.
  return `${[...clauses.slice(0, -1), last].join(separator)}.`.replace(/^the /, 'The ');
};

const formatErrors = ({ errors, omittedErrorCount }: HistorySummary): string[] => [
  ...errors.map(({ line, count }) => {
    const [message = ''] = line.message.split('\n');
    return `${styleText('red', 'Error:')} ${formatLogLine(line, message + formatRepeats(count))}`;
  }),
  ...(omittedErrorCount > 0
    ? [`The log above has ${pluralise(omittedErrorCount, 'more error')}.`]
    : []),
];

const formatHistory = (history: HistorySummary): string[] => {
  const { incidents } = history;
  const lines = [
    ...(incidents.length > 0 ? [styleText('yellow', formatIncidents(incidents))] : []),
    ...formatErrors(history),
  ];
  return lines.length > 0 ? lines : ['No node failed, and no error was reported.'];
};

const formatTraffic = ({ by, came, left, perHour, meanDelayS }: TrafficSummary): string => {
  const delayText = meanDelayS === null ? '' : `, mean delay ${meanDelayS} s`;
  return (
    `Traffic: ${pluralise(perHour, 'vehicle')} per hour (simulated by ` +
    `${by}); ${came} entered, ${left} left${delayText}.`
  );
};

export const formatSummary = (summary: RunSummary, history: HistorySummary): string => {
  const { seconds, nodes, leader, term, commit, leaderChanges, largestView, lampLines } = summary;
  const isChecked = summary.unsafe.length > 0 || lampLines > 0;
  const leaderText = leader ? `last leader ${leader} in term ${term}` : 'no leader';
  const safetyText = !isChecked
    ? styleText(
        'yellow',
        `No lamp was lit within ${seconds} s, so safety could not be ` +
          'checked. Run for longer, for example with --for 60.',
      )
    : summary.unsafe.length === 0
      ? styleText('green', 'No safety violations.')
      : styleText(
          'red',
          [
            `${pluralise(summary.unsafe.length, 'safety violation')}:`,
            ...summary.unsafe.map(
              ({ t, intersection, message }) => `  ${formatLogTime(t)} ${intersection}: ${message}`,
            ),
          ].join('\n'),
        );
  return [
    `${pluralise(nodes, 'node')} ran for ${seconds} s: at most ${pluralise(largestView, 'member')}, ` +
      `${leaderText}, ${pluralise(leaderChanges, 'leader change')}, ` +
      `${pluralise(commit, 'command')} committed, ${pluralise(lampLines, 'lamp change')}, ` +
      `${pluralise(summary.refused, 'message')} rejected.`,
    ...(summary.traffic ? [formatTraffic(summary.traffic)] : []),
    ...formatHistory(history),
    ...(isChecked && nodes > 1 && largestView < 2
      ? [styleText('yellow', 'The nodes did not discover each other.')]
      : []),
    safetyText,
  ].join('\n');
};
