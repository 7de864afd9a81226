/** The jobs of the `jobs` benchmark: each command that computes, and each library entry point. */
import { resolvePackagePath } from '../../../runtime/files/installation.ts';
import type { JobInputs } from './job-inputs.ts';

interface JobSize {
  readonly usual: number;
  /** What the size counts. */
  readonly unit: string;
}

type Build<T> = (size: number, inputs: JobInputs) => T;

export interface Job extends JobSize {
  /** The arguments of `greenwave`. */
  readonly args?: Build<readonly (string | number)[]>;
  /** The text of `job.mjs` in the working directory. It is run if the job has no arguments. */
  readonly module?: Build<string>;
  /** The expected exit code. Default: 0. */
  readonly exitCode?: number;
}

const signals: JobSize = { usual: 4, unit: 'signals' };
const intersections: JobSize = { usual: 100, unit: 'intersections' };
const junctions: JobSize = { usual: 100, unit: 'junctions' };
const states: JobSize = { usual: 100, unit: 'states' };
const logDays: JobSize = { usual: 1, unit: 'days' };

const OUTPUT = ['-o', 'output'];
const DETECTORS = resolvePackagePath('examples/event-log/detectors.csv');
const quote = JSON.stringify;

/** Declares `server` and its `port`, so that a job reaches no other program. */
const OWN_SERVER = `import { once } from 'node:events';
  import { createServer } from 'node:net';
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();`;

/** Declares `machine`, in which each state leads to the next and back to the first. */
const declareMachine = (count: number): string => {
  const ring = Array.from({ length: count }, (_, k) => [
    `s${k}`,
    { on: { next: `s${(k + 1) % count}`, reset: 's0' } },
  ]);
  const config = { id: 'ring', initial: 's0', states: Object.fromEntries(ring) };
  return `import { createActor, createMachine } from 'xstate';
    export const machine = createMachine(${quote(config)});`;
};

const COMMANDS: Readonly<Record<string, Job>> = {
  'import-synchro': { ...signals, args: (n, files) => ['import', files.street(n), ...OUTPUT] },
  'import-sumo': { ...junctions, args: (n, files) => ['import', files.grid(n), ...OUTPUT] },
  'export-geojson': {
    ...intersections,
    args: (n, files) => ['export', files.district(n), '--geojson', '--origin', '50,8'],
  },
  'export-sumo': {
    ...signals,
    args: (n, files) => {
      const network = `${files.scenarioFolder(n)}/corridor.net.xml`;
      return ['export', files.importedStreet(n), '--sumo', network];
    },
  },
  split: {
    usual: 1000,
    unit: 'intersections',
    args: (n, files) => ['split', files.district(n), ...OUTPUT],
  },
  retime: { ...signals, args: (n, files) => ['retime', files.street(n), ...OUTPUT] },
  analyse: {
    usual: 40,
    unit: 'signals',
    args: (n, files) => ['retime', files.street(n), '--analyse-only', ...OUTPUT],
  },
  counts: {
    usual: 36,
    unit: 'days',
    args: (n, files) => ['retime', files.street(4), '--analyse-only', '--counts', files.counts(n)],
  },
  'retime-sumo': {
    usual: 1,
    unit: 'minutes',
    args: (n, files) => ['retime', files.scenario(2), '--runs', 10, '--until', 60 * n, ...OUTPUT],
  },
  scenario: {
    usual: 40,
    unit: 'signals',
    args: (n, files) => ['scenario', files.street(n), ...OUTPUT],
  },
  drive: { ...signals, args: (n, files) => ['drive', files.scenario(n), '--until', 120] },
  'bench-traffic': {
    usual: 1,
    unit: 'seeds',
    args: (n, files) => {
      const options = ['--controls', 'filed,adaptive', '--seeds', `1..${n}`, '--warm-up', 0];
      return ['bench-traffic', files.shortScenarioFolder(), ...options];
    },
  },
  measures: {
    ...logDays,
    args: (n, files) => ['measures', files.eventLog(n), '--detectors', DETECTORS, ...OUTPUT],
  },
  'simulate-nodes': {
    usual: 6,
    unit: 'nodes',
    args: (n) => ['simulate', '--nodes', n, '--minutes', 1],
  },
  'simulate-minutes': {
    usual: 1,
    unit: 'minutes',
    args: (n) => ['simulate', '--nodes', 6, '--minutes', n],
  },
  check: {
    usual: 3000,
    unit: 'states',
    // A search that stops at its limit has proved nothing.
    exitCode: 1,
    args: (n) => ['check', 'elections', '--states-max', n],
  },
  generate: { ...states, module: declareMachine, args: () => ['generate', './job.mjs', ...OUTPUT] },
};

const ENTRY_POINTS: Readonly<Record<string, Job>> = {
  readDistrict: {
    ...intersections,
    module: (n, files) => `import { readDistrict } from 'greenwave';
      readDistrict(${quote(files.district(n))});`,
  },
  createSimulation: {
    usual: 6,
    unit: 'nodes',
    module: (n) => `import { createSimulation } from 'greenwave';
      const simulation = createSimulation({ seed: 1, district: ${n} });
      simulation.start();
      await simulation.runFor(10_000);`,
  },
  joinCluster: {
    usual: 1,
    unit: 'members',
    module: (n) => `import { joinCluster } from 'greenwave/cluster';
      ${OWN_SERVER}
      const discovery = { port, tcpPort: port };
      const join = (id) => new Promise((resolve, reject) => {
        const onEvent = ({ type }) => type === 'election.elected' && resolve();
        joinCluster({ cluster: 'bench', id, data: id, discovery, onEvent }).catch(reject);
      });
      await Promise.all(Array.from({ length: ${n} }, (_, k) => join('w' + k)));
      process.exit();`,
  },
  compiled: {
    ...states,
    module: (n) => `import { compiled } from 'greenwave/compiled';
      ${declareMachine(n)}
      const actor = createActor(compiled(machine)).start();
      for (let k = 0; k < 100_000; k += 1) actor.send({ type: 'next' });`,
  },
  createTestModel: {
    ...states,
    module: (n) => `import { createTestModel } from 'greenwave/generate';
      ${declareMachine(n)}
      createTestModel(machine).getShortestPaths();`,
  },
  createInspector: {
    usual: 10_000,
    unit: 'events',
    module: (n) => `import { createInspector } from 'greenwave/inspect';
      ${declareMachine(10)}
      ${OWN_SERVER}
      const inspect = createInspector({ url: 'ws://127.0.0.1:' + port });
      const actor = createActor(machine, { inspect }).start();
      for (let k = 0; k < ${n}; k += 1) actor.send({ type: 'next' });
      process.exit();`,
  },
  importSumo: {
    ...junctions,
    module: (n, files) => `import { importSumo } from 'greenwave/sumo';
      await importSumo(${quote(files.grid(n))});`,
  },
  driveScenario: {
    usual: 1,
    unit: 'minutes',
    module: (n, files) => `import { driveScenario } from 'greenwave/sumo';
      await driveScenario(${quote(files.scenario(4))}, { endS: ${60 * n} });`,
  },
  importSynchro: {
    ...signals,
    module: (n, files) => `import { importSynchro } from 'greenwave/synchro';
      await importSynchro(${quote(files.street(n))});`,
  },
  readEventLogs: {
    ...logDays,
    module: (n, files) => `import { readEventLogs } from 'greenwave/event-log';
      for await (const event of readEventLogs([${quote(files.eventLog(n))}]));`,
  },
  computeMeasures: {
    ...logDays,
    module: (n, files) => `import { computeMeasures } from 'greenwave/event-log';
      const options = { detectorFile: ${quote(DETECTORS)} };
      const { rows } = await computeMeasures([${quote(files.eventLog(n))}], options);
      for await (const row of rows);`,
  },
};

export const JOBS: Readonly<Record<string, Job>> = { ...COMMANDS, ...ENTRY_POINTS };
