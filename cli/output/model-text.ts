/** Formats the models, the progress and the results of `greenwave check`. */

import { styleText } from 'node:util';
import { raftNameOf } from '../../protocol/cluster/raft-names.ts';
import { pluralise } from '../../runtime/pluralise.ts';
import {
  isVerified,
  type ModelResult,
  type SearchProgress,
} from '../../simulation/model-checker/run-model.ts';

const count = (number: number): string => number.toLocaleString('en');

export const formatModelTitle = ({
  name,
  title,
  bounds,
  limits,
}: Pick<ModelResult, 'name' | 'title' | 'bounds' | 'limits'>): string => {
  const most = Object.entries(bounds).map(
    ([name, most]) => `${most} ${name === 'letters' ? 'messages in flight' : name}`,
  );
  return [
    `${styleText('bold', name)}: ${title}`,
    `  bounds: ${most.join(', ')}`,
    ...limits.map(formatLimit),
  ].join('\n');
};

const formatLimit = (text: string): string => `  limit: ${text}`;

export const formatSearchProgress = ({
  name,
  states,
  depth,
  statesPerCpuSecond,
}: SearchProgress): string =>
  states === 0
    ? `${name}: preparing the search`
    : `${name}: ${count(states)} states, depth ${depth}, ` +
      `${count(statesPerCpuSecond)} states per CPU-second`;

const ELECTION_MESSAGES = ['poll', 'lean', 'claim', 'vote', 'handover'];

/** The notation of a counterexample, each with the pattern by which a diagram shows it. */
const LEGEND: readonly (readonly [RegExp, string])[] = [
  ...ELECTION_MESSAGES.map(
    (name) =>
      [new RegExp(`[─═]${name} t\\d`), `${name}: ${raftNameOf(`election.${name}`)}`] as const,
  ),
  [/ t\d/, 't2: term 2'],
  [/log \d+@/, 'log 2@1: the sender’s last entry has index 2 and term 1'],
  [/ T /, 'T: a timer fires'],
  [/timeout place/, 'timeout place: the election timeout'],
  [/ W /, 'W: a write reaches the disk'],
];

const formatLegend = (diagram: string): string[] =>
  LEGEND.flatMap(([pattern, text]) => (pattern.test(diagram) ? styleText('dim', `  ${text}`) : []));

export const formatModelResult = (result: ModelResult): string => {
  const { verdict, states, transitions, depth, cpuSeconds, statesPerCpuSecond } = result;
  const figures =
    `${count(states)} states, ${count(transitions)} transitions, depth ${depth}, ` +
    `in ${cpuSeconds} CPU-seconds (${count(statesPerCpuSecond)} states per CPU-second)`;
  const colour = isVerified(result) ? 'green' : 'red';
  const sometimes = Object.entries(result.sometimes).map(([condition, isReached]) =>
    isReached ? `  reached: ${condition}` : styleText('red', `  never reached: ${condition}`),
  );
  const { known } = result;
  const matchesExpected = !known || (states === known.states && transitions === known.transitions);
  if (verdict === 'exhausted' && !matchesExpected) {
    const expected = `${count(known.states)} states and ${count(known.transitions)} transitions`;
    sometimes.unshift(
      styleText('yellow', `  expected ${expected}: a machine or the model has changed`),
    );
  }
  // If the model checker found a counterexample, show it instead of the results of the reachability
  // checks.
  const { diagram } = result;
  const rest = diagram === undefined ? sometimes : ['', ...formatLegend(diagram), '', diagram];
  return [styleText(colour, `  ${verdict}: ${figures}`), ...rest].join('\n');
};

/** `capped` has those of the `failed` models whose search has only reached the limit on states. */
export const formatCheckSummary = (
  { models, states, failed }: { models: number; states: number; failed: string[] },
  capped: readonly string[],
): string => {
  if (failed.length === 0)
    return styleText(
      'green',
      `${pluralise(models, 'model')} verified, ${count(states)} states explored`,
    );
  const list = (names: readonly string[], outcome: string) =>
    names.length > 0
      ? [`${names.length} of ${pluralise(models, 'model')} ${outcome}: ${names.join(', ')}`]
      : [];
  const broken = failed.filter((name) => !capped.includes(name));
  return [
    ...list(capped, 'not verified (state limit reached, no violation found)').map((line) =>
      styleText('yellow', line),
    ),
    ...list(broken, 'failed').map((line) => styleText('red', line)),
  ].join('\n');
};
