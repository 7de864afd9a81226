/**
 * The import rules between the top-level folders. `tidy.test.ts` enforces them, and
 * `docs/architecture.md` shows them.
 */

interface Layer {
  /** The folders that this one may import. */
  readonly imports: readonly string[];
  /** Single interface files of other folders that it may import. */
  readonly ports?: readonly string[];
  /** Set for folders that run in a browser: the only packages that they may import. */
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
  cli: { imports: [...core, 'runtime', 'simulation', 'integrations', 'visualizer'] },
  tools: {
    imports: [...core, 'runtime', 'simulation', 'integrations', 'visualizer', 'cli'],
    ports: ['index.ts'],
  },
};
