/**
 * Import rules between the top-level directories. `tidy.test.ts` enforces them, and
 * `docs/design/architecture.md` draws them.
 */

interface Layer {
  /** Directories that this layer may import from. */
  readonly imports: readonly string[];
  /** Individual interface files in other directories that this layer may import. */
  readonly ports?: readonly string[];
  /** The only packages that this layer may import. Set for layers that run in a browser. */
  readonly packages?: RegExp;
}

const core = ['protocol', 'machines', 'transport', 'platform', 'cabinet', 'actors'];
const nodes = [...core, 'runtime', 'simulation'];
const features = [...nodes, 'xstate-tools', 'formats', 'gateways', 'studies', 'visualizer'];

export const LAYERS: Record<string, Layer> = {
  protocol: { imports: [], packages: /^typebox(\/|$)/ },
  machines: { imports: ['protocol'], packages: /^xstate$/ },
  transport: { imports: ['protocol'] },
  platform: { imports: ['protocol'] },
  cabinet: { imports: ['protocol', 'platform'] },
  actors: {
    imports: ['protocol', 'machines'],
    ports: ['transport/transport.ts'],
    packages: /^xstate$/,
  },
  runtime: { imports: core },
  'xstate-tools': { imports: ['protocol', 'machines', 'runtime'] },
  simulation: {
    imports: core,
    ports: ['xstate-tools/compiler/compiled-copies.ts'],
    packages: /^(xstate(\/.*)?|typebox(\/.*)?)$/,
  },
  formats: { imports: nodes },
  gateways: { imports: [...nodes, 'formats'] },
  studies: {
    imports: [...nodes, 'formats'],
    ports: [
      'gateways/city/split/split-city.ts',
      'gateways/inputs/simulated-cabinet.ts',
      'gateways/inputs/wiring/resolve-sensor.ts',
    ],
  },
  visualizer: {
    imports: [...nodes, 'xstate-tools', 'formats', 'gateways', 'districts'],
    ports: ['studies/measures/signal-report.ts'],
  },
  library: { imports: [...nodes, 'xstate-tools', 'formats', 'studies'] },
  cli: { imports: features },
  tools: { imports: [...features, 'library', 'cli'] },
};

/** The folders and files of its siblings that a format or a gateway may import. Default: none. */
export const SIBLING_IMPORTS: Record<string, readonly string[]> = {
  // NEMA exports read Synchro files.
  'formats/sumo': ['formats/import/', 'formats/synchro/'],
  'formats/event-log': ['formats/csv/'],
  'formats/synchro': [
    'formats/csv/',
    'formats/import/',
    'formats/intersection-design/national-flash.ts',
  ],
  'formats/file-kinds': ['formats/synchro/'],
  'formats/intersection-design': ['formats/import/'],
  'gateways/ntcip': ['gateways/event-recorder/'],
};

/** The parts of `xstate-tools/` that run in a browser and in virtual time. */
export const PORTABLE_XSTATE_TOOLS =
  /^xstate-tools\/(?!test-generator\/command\/|inspector-client\/)/;

/** The layers that the cluster and its users share. */
export const SHARED_LAYERS = ['protocol', 'machines', 'transport', 'platform', 'actors', 'runtime'];

/** The files that list the machines of a district's node, from all folders of `machines/`. */
const MACHINE_LISTS = [
  'machines/node.ts',
  'machines/delivery-order.ts',
  'machines/other-machines.ts',
];

/** True for a file about traffic. No other file of `SHARED_LAYERS` may import one, even for a type. */
export const isTraffic = (path: string): boolean =>
  /(^|\/)(district|signals|cabinet)\//.test(path) || MACHINE_LISTS.includes(path);
