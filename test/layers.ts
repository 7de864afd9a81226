/**
 * Which folder may import which: `tidy.test.ts` holds the sources to it, and `docs/architecture.md`
 * shows it.
 */

/** What each folder may import from: whole folders, single ports, and packages where few are. */
export const LAYERS: Record<string, { imports: string[]; ports?: string[]; packages?: RegExp }> = {
  protocol: { imports: [], packages: /^typebox(\/|$)/ },
  stepper: { imports: [], packages: /^xstate$/ },
  machines: { imports: ['protocol', 'stepper'], packages: /^(xstate|typebox(\/.*)?)$/ },
  actors: {
    imports: ['protocol', 'machines'],
    ports: ['transport/transport.ts'],
    packages: /^xstate$/,
  },
  transport: { imports: ['protocol'] },
  traffic: { imports: ['protocol'] },
  cabinet: { imports: ['protocol'] },
  'event-log': { imports: ['protocol'] },
  simulation: {
    imports: ['protocol', 'machines', 'actors', 'transport', 'traffic', 'cabinet', 'city'],
    packages: /^(xstate(\/graph)?|typebox(\/.*)?)$/,
  },
  conformance: {
    imports: ['protocol', 'machines', 'actors'],
    ports: ['transport/transport.ts', 'simulation/district/random.ts'],
    packages: /^xstate$/,
  },
  rsmp: { imports: ['protocol'], packages: /^xstate$/ },
  city: { imports: ['protocol', 'machines'], packages: /^xstate$/ },
  runtime: { imports: ['protocol', 'machines', 'actors', 'transport', 'cabinet'] },
  'journal-model': { imports: ['protocol', 'machines', 'traffic', 'simulation'] },
  visualizer: {
    imports: [
      'journal-model',
      'protocol',
      'machines',
      'actors',
      'transport',
      'traffic',
      'cabinet',
      'simulation',
      'districts',
      'event-log',
      'city',
    ],
    packages: /^(preact(\/hooks)?|@preact\/signals|xstate|elkjs\/.*)$/,
  },
  bin: {
    imports: [
      'protocol',
      'machines',
      'actors',
      'transport',
      'traffic',
      'cabinet',
      'simulation',
      'conformance',
      'runtime',
      'journal-model',
      'event-log',
      'rsmp',
      'city',
    ],
  },
  library: {
    imports: [
      'protocol',
      'machines',
      'stepper',
      'actors',
      'transport',
      'cabinet',
      'simulation',
      'runtime',
    ],
  },
};
