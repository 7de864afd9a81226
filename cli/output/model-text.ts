/** Formats the models, the progress and the results of `greenwave check`. */

import pc from 'picocolors';
import type { Model } from '../../simulation/model-checker/model.ts';
import {
  isVerified,
  type ModelResult,
  type SearchProgress,
} from '../../simulation/model-checker/run-model.ts';

const count = (number: number): string => number.toLocaleString('en');

export const titleText = ({
  name,
  title,
  bounds,
  limits,
}: Pick<Model, 'name' | 'title' | 'bounds' | 'limits'>): string => {
  const most = Object.entries(bounds).map(([what, most]) => `${most} ${what}`);
  return [`${pc.bold(name)}: ${title}`, `  bounds: ${most.join(', ')}`, ...limits.map(item)].join(
    '\n',
  );
};

const item = (text: string): string => `  limit: ${text}`;

export const progressText = ({ name, states, depth, statesPerCpuSecond }: SearchProgress): string =>
  `${name}: ${count(states)} states, depth ${depth}, ` +
  `${count(statesPerCpuSecond)} states per CPU-second`;

export const resultText = (checked: ModelResult): string => {
  const { verdict, states, transitions, depth, cpuSeconds, statesPerCpuSecond } = checked;
  const figures =
    `${count(states)} states, ${count(transitions)} transitions, depth ${depth}, ` +
    `in ${cpuSeconds} CPU-seconds (${count(statesPerCpuSecond)} states per CPU-second)`;
  const colour = isVerified(checked) ? pc.green : pc.red;
  const sometimes = Object.entries(checked.sometimes).map(([what, isReached]) =>
    isReached ? `  reached: ${what}` : pc.red(`  never reached: ${what}`),
  );
  const { known } = checked;
  const isKnown = !known || (states === known.states && transitions === known.transitions);
  if (verdict === 'exhausted' && !isKnown) {
    const before = `${count(known.states)} states and ${count(known.transitions)} transitions`;
    sometimes.unshift(pc.yellow(`  expected ${before}: a machine or the model has changed`));
  }
  // If there is a counterexample, show it instead of the reachability conditions.
  const rest = checked.diagram === undefined ? sometimes : ['', checked.diagram];
  return [colour(`  ${verdict}: ${figures}`), ...rest].join('\n');
};

export const totalText = ({
  models: count,
  states,
  failed,
}: {
  models: number;
  states: number;
  failed: string[];
}) =>
  failed.length === 0
    ? pc.green(`${count} models verified, ${states.toLocaleString('en')} states explored`)
    : pc.red(`${failed.length} of ${count} models failed: ${failed.join(', ')}`);
