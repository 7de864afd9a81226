/**
 * Supplies the charts of one node. A live node may run another release than the page, so it is
 * asked for its definitions, once for each incarnation. Until it answers, and if it cannot, the
 * page's own charts are used.
 */
import { useEffect, useState } from 'preact/hooks';
import type { NodeView } from '../../model/district-view.ts';
import type { Source } from '../../sources/source.ts';
import { charts as builtInCharts, readNodeCharts } from './all-charts.ts';
import type { Chart } from './chart.ts';

interface Received {
  readonly incarnation: number | undefined;
  readonly charts: readonly Chart[];
}

/** The latest charts that each node has sent, by source and then by node. */
const cache = new WeakMap<Source, Map<string, Received>>();

export const useNodeCharts = (source: Source, view: NodeView | undefined): readonly Chart[] => {
  const received = cache.getOrInsertComputed(source, () => new Map());
  const [, setLatest] = useState<Received>();
  const { node = '', incarnation, machines = {} } = view ?? {};
  const isRunning = Object.keys(machines).length > 0;
  useEffect(() => {
    const known = received.get(node);
    if (!isRunning || (known && known.incarnation === incarnation)) return;
    source
      .definitionsOf?.(node)
      .then((definitions) => {
        const latest = { incarnation, charts: readNodeCharts(definitions) };
        received.set(node, latest);
        setLatest(latest);
      })
      // The node has stopped, or runs on another host.
      .catch(() => {});
  }, [source, node, incarnation, isRunning]);
  return received.get(node)?.charts ?? builtInCharts;
};
