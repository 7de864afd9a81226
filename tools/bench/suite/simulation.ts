/** The `simulation` benchmark: measures simulated seconds per second of CPU time. */
import { measureSimulationSpeeds } from '../processes/simulation-speed.ts';
import { type BenchRun, log } from './run.ts';

export const benchSimulation = async ({ revisions, table }: BenchRun): Promise<void> => {
  log('simulation speed …');
  for (const [kind, label] of [
    ['rest', 'simulation of 100 idle nodes'],
    ['faults', 'simulation of 9 nodes with heavy faults'],
  ] as const) {
    const speeds = new Map<string, number[]>();
    for (const { name, library } of revisions)
      speeds.set(name, await measureSimulationSpeeds(library, kind));
    table.addEach({ label, unit: '× real time' }, speeds);
  }
};
