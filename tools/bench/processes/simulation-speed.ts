/**
 * Measures simulation speed relative to real time, in a separate process. It uses CPU time, so that
 * host load has little effect on the result.
 *
 * `--compare` loads the baseline revision's library, so this file may use only exports that earlier
 * revisions also have.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { pathToFileURL } from 'node:url';
import { SIMULATION_V8_FLAGS } from '../../../runtime/io/simulation-flags.ts';

type Library = typeof import('../../../library/greenwave.ts');

/**
 * Virtual time allowed for 100 nodes to bootstrap their cluster and commit all pending commands.
 */
const BOOTSTRAP_MS = 20_000;
/** Duration of each idle run, in virtual time. */
const IDLE_RUN_MS = 10_000;
const FAULT_RUN_MS = 120_000;
const RUNS = 5;

export type SimulationKind = 'rest' | 'faults';

/** Returns simulated seconds per CPU second. `library` is the path of a revision's entry module. */
export const measureSimulationSpeeds = async (
  library: string,
  kind: SimulationKind,
): Promise<number[]> => {
  const program = new URL(import.meta.url);
  const child = fork(program, [library, kind], { execArgv: SIMULATION_V8_FLAGS });
  const speeds = once(child, 'message');
  const failed = once(child, 'exit').then(() => {
    throw new Error(`the simulation of ${library} failed`);
  });
  const [values] = (await Promise.race([speeds, failed])) as [number[]];
  return values;
};

const cpuSeconds = () => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

/** Measures the simulation speed of 100 idle nodes. */
const measureIdle = async ({ createSimulation, createDistrict }: Library): Promise<number[]> => {
  const simulation = createSimulation({ seed: 1, district: createDistrict(100) });
  simulation.start();
  await simulation.run(BOOTSTRAP_MS);
  const speeds: number[] = [];
  for (let run = 1; run <= RUNS; run += 1) {
    const start = cpuSeconds();
    await simulation.run(BOOTSTRAP_MS + run * IDLE_RUN_MS);
    speeds.push(IDLE_RUN_MS / 1000 / (cpuSeconds() - start));
  }
  return speeds;
};

/**
 * Measures the simulation speed of nine nodes at the highest fault injection rate of `greenwave
 * simulate`.
 */
const measureWithFaults = async ({ simulate }: Library): Promise<number[]> => {
  const speeds: number[] = [];
  // The first run warms up the JIT compiler and is not recorded.
  for (let seed = 0; seed <= RUNS; seed += 1) {
    const start = cpuSeconds();
    const options = { seed, nodes: 9, durationMs: FAULT_RUN_MS, faults: 'heavy' } as const;
    const { virtualSeconds } = await simulate(options);
    if (seed > 0) speeds.push(virtualSeconds / (cpuSeconds() - start));
  }
  return speeds;
};

const [, , library, kind] = process.argv;
if (process.send && library !== undefined && (kind === 'rest' || kind === 'faults')) {
  const loaded = (await import(pathToFileURL(library).href)) as Library;
  process.send(await (kind === 'rest' ? measureIdle(loaded) : measureWithFaults(loaded)));
  process.disconnect?.();
}
