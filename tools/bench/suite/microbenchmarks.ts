/** The `admission` and `steps` benchmarks, which time single operations inside this process. */
import { measureAdmissionCosts } from '../admission-cost.ts';
import { formatTwoDigits, summariseSamples } from '../statistics.ts';
import { measureStepCosts } from '../step-cost.ts';
import { type BenchRun, log } from './run.ts';

/** Rejecting a datagram may cost at most twice as much as accepting one. */
export const benchAdmission = ({ table }: BenchRun): void => {
  log('message admission …');
  const costs = measureAdmissionCosts();
  for (const { description, isRejected, hasKeys, values, ratioMax } of costs) {
    const accepted = costs.find((cost) => !cost.isRejected && cost.hasKeys === hasKeys);
    const limit = `${formatTwoDigits(ratioMax * summariseSamples(accepted?.values ?? []).median)} (${ratioMax} × accepted)`;
    const label = `datagram ${hasKeys ? 'with' : 'without'} keys, ${description}`;
    table.add({ label, unit: 'µs', limit: isRejected ? limit : undefined }, values);
  }
};

export const benchSteps = async ({ table }: BenchRun): Promise<void> => {
  log('machine transitions …');
  for (const { machine, ratios } of await measureStepCosts()) {
    table.add({ label: `speed-up of the compiled ${machine} machine`, unit: '×' }, ratios);
  }
};
