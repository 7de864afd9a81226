/**
 * Computes and caches the layouts of statecharts.
 *
 * The layout engine (ELK) runs in a worker, so that it does not block the UI. The worker is loaded
 * only when a chart needs it, because its 1.6 MB would noticeably slow down startup. ELK cannot be
 * interrupted, so a layout that is no longer needed is ended with its worker. One large chart
 * therefore never delays another.
 */
import ElkEngine, { type ELK } from 'elkjs/lib/elk-api.js';
import workerUrl from 'elkjs/lib/elk-worker.min.js?url';
import type { Chart } from './chart.ts';
import type { GraphOptions } from './graph.ts';
import { computeLayout, type Layout, type LayoutEngine } from './positions.ts';

interface Engine {
  readonly elk: ELK;
  /** Rejects if the worker fails. ELK ignores that, and its layout would never settle. */
  readonly failure: Promise<never>;
}

/** At most one for each pane. */
const idleEngines: Engine[] = [];
/** By chart, and then by options. */
const cache = new WeakMap<Chart, Map<string, Layout>>();

const startEngine = (): Engine => {
  const worker = new Worker(workerUrl);
  const failure = new Promise<never>((_, reject) =>
    worker.addEventListener('error', () =>
      reject(
        new Error(
          'the layout engine did not load. Check that the server is running, and reload the page.',
        ),
      ),
    ),
  );
  return { elk: new ElkEngine({ workerFactory: () => worker }), failure };
};

const createEngine =
  (signal: AbortSignal): LayoutEngine =>
  async (graph, layoutOptions) => {
    signal.throwIfAborted();
    const engine = idleEngines.pop() ?? startEngine();
    const { elk, failure } = engine;
    const terminate = () => elk.terminateWorker();
    signal.addEventListener('abort', terminate);
    try {
      const layout = await Promise.race([elk.layout(graph, { layoutOptions }), failure]);
      if (!signal.aborted) idleEngines.push(engine);
      return layout;
    } catch (error) {
      terminate();
      throw error;
    } finally {
      signal.removeEventListener('abort', terminate);
    }
  };

/** Returns the layout of a chart. After `signal` has aborted, the promise may never settle. */
export const getLayout = async (
  chart: Chart,
  options: GraphOptions,
  signal: AbortSignal,
): Promise<Layout> => {
  const layouts = cache.getOrInsertComputed(chart, () => new Map());
  const key = JSON.stringify(options);
  const layout = layouts.get(key) ?? (await computeLayout(chart, options, createEngine(signal)));
  layouts.set(key, layout);
  return layout;
};
