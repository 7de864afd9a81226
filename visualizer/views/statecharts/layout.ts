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

/** At most one for each pane. */
const idleEngines: ELK[] = [];
/** By chart, and then by options. */
const cache = new WeakMap<Chart, Map<string, Layout>>();

const createEngine =
  (signal: AbortSignal): LayoutEngine =>
  async (graph, layoutOptions) => {
    signal.throwIfAborted();
    const elk = idleEngines.pop() ?? new ElkEngine({ workerFactory: () => new Worker(workerUrl) });
    const terminate = () => elk.terminateWorker();
    signal.addEventListener('abort', terminate);
    try {
      return await elk.layout(graph, { layoutOptions });
    } finally {
      signal.removeEventListener('abort', terminate);
      if (!signal.aborted) idleEngines.push(elk);
    }
  };

/** Returns the layout of a chart. After `signal` has aborted, the promise may never settle. */
export const getLayout = async (
  chart: Chart,
  options: GraphOptions,
  signal: AbortSignal,
): Promise<Layout> => {
  const layouts = cache.get(chart) ?? new Map<string, Layout>();
  cache.set(chart, layouts);
  const key = JSON.stringify(options);
  const layout = layouts.get(key) ?? (await computeLayout(chart, options, createEngine(signal)));
  layouts.set(key, layout);
  return layout;
};
