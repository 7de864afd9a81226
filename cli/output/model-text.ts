/** Formats the models, the progress and the results of `greenwave check`. */

import pc from 'picocolors';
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
  const most = Object.entries(bounds).map(([name, most]) => `${most} ${name}`);
  return [
    `${pc.bold(name)}: ${title}`,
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

export const formatModelResult = (result: ModelResult): string => {
  const { verdict, states, transitions, depth, cpuSeconds, statesPerCpuSecond } = result;
  const figures =
    `${count(states)} states, ${count(transitions)} transitions, depth ${depth}, ` +
    `in ${cpuSeconds} CPU-seconds (${count(statesPerCpuSecond)} states per CPU-second)`;
  const colour = isVerified(result) ? pc.green : pc.red;
  const sometimes = Object.entries(result.sometimes).map(([condition, isReached]) =>
    isReached ? `  reached: ${condition}` : pc.red(`  never reached: ${condition}`),
  );
  const { known } = result;
  const matchesExpected = !known || (states === known.states && transitions === known.transitions);
  if (verdict === 'exhausted' && !matchesExpected) {
    const expected = `${count(known.states)} states and ${count(known.transitions)} transitions`;
    sometimes.unshift(pc.yellow(`  expected ${expected}: a machine or the model has changed`));
  }
  // If the model checker found a counterexample, show it instead of the results of the reachability
  // checks.
  const rest = result.diagram === undefined ? sometimes : ['', result.diagram];
  return [colour(`  ${verdict}: ${figures}`), ...rest].join('\n');
};

export const formatCheckSummary = ({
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
