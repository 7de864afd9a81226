/**
 * Import rules between the top-level directories. `tidy.test.ts` enforces them, and
 * `docs/design/architecture.md` documents them.
 */

interface Layer {
  /** Directories that this layer may import from. */
  readonly imports: readonly string[];
  /** Individual interface files in other directories that this layer may import. */
  readonly ports?: readonly string[];
  /** The only packages that this layer may import. Set for layers that run in a browser. */
  readonly packages?: RegExp;
}

const core = ['protocol', 'machines', 'transport', 'cabinet', 'actors'];

export const LAYERS: Record<string, Layer> = {
  protocol: { imports: [], packages: /^typebox(\/|$)/ },
  machines: { imports: ['protocol'], packages: /^xstate$/ },
  transport: { imports: ['protocol'] },
  cabinet: { imports: ['protocol'] },
  actors: {
    imports: ['protocol', 'machines'],
    ports: ['transport/transport.ts'],
    packages: /^xstate$/,
  },
  runtime: { imports: core },
  simulation: { imports: core, packages: /^(xstate(\/.*)?|typebox(\/.*)?)$/ },
  integrations: { imports: [...core, 'runtime', 'simulation'] },
  visualizer: { imports: [...core, 'runtime', 'simulation', 'integrations', 'districts'] },
  studies: { imports: [...core, 'runtime', 'simulation', 'integrations', 'visualizer'] },
  cli: { imports: [...core, 'runtime', 'simulation', 'integrations', 'visualizer', 'studies'] },
  tools: {
    imports: [...core, 'runtime', 'simulation', 'integrations', 'visualizer', 'studies', 'cli'],
    ports: ['index.ts'],
  },
};

/** The folders and files of other integrations that an integration may import. Default: none. */
export const INTEGRATION_IMPORTS: Record<string, readonly string[]> = {
  // Lists the gateways' machines.
  inspector: ['nats/', 'ntcip/', 'rsmp/'],
  // Records event logs. The virtual controller takes traffic from SUMO and timing from Synchro.
  ntcip: ['event-log/', 'sumo/', 'synchro/'],
  // A run writes event logs, hosts controllers and splits cities. NEMA exports read Synchro files.
  sumo: ['event-log/', 'external-controller/', 'nats/split/', 'synchro/'],
  synchro: ['intersection-design/national-flash.ts'],
};

/** The machines of the cluster layer, which must not depend on the traffic application. */
export const CLUSTER_MACHINES = [
  'machines/membership/membership.ts',
  'machines/membership/detector.ts',
  'machines/membership/genesis.ts',
  'machines/consensus/election.ts',
  'machines/consensus/progress.ts',
  'machines/keys/keys.ts',
];

/** These files declare all events, log commands and permissions, including those about traffic. */
export const EVENT_SCHEMAS = [
  'protocol/cluster/event.ts',
  'protocol/cluster/key-records.ts',
  'protocol/cluster/log-commands.ts',
  'protocol/cluster/messages.ts',
  'protocol/cluster/requests.ts',
];

/**
 * What those machines may import, directly or through any file but `EVENT_SCHEMAS`. `timing.ts`
 * holds the cluster's timeouts.
 */
export const CLUSTER_IMPORTS =
  /^(machines\/(collections|consensus|keys|membership)\/|protocol\/(assert|digest|schema|typebox|district\/timing|cluster\/(cluster-name|event|incarnation|key-records|log-commands|messages|reason-codes|requests|timing-change))\.ts$)/;
