/** Renders a chart once its layout is computed, and shows meanwhile that the page is working. */
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Chart } from './chart.ts';
import type { GraphOptions } from './graph.ts';
import { getLayout } from './layout.ts';
import type { Layout } from './positions.ts';

/** While a chart is laid out again, its previous layout is shown for at most this long. */
const STALE_LAYOUT_MS = 700;

interface Props {
  readonly chart: Chart;
  readonly options: GraphOptions;
  readonly children: (layout: Layout) => VNode;
}

/** Give it a `key` that identifies the machine, so that it never shows another machine's layout. */
export const LayoutLoader = ({ chart, options, children }: Props) => {
  const [result, setResult] = useState<Layout | string>();
  useEffect(() => {
    const controller = new AbortController();
    const timer = setTimeout(() => setResult(undefined), STALE_LAYOUT_MS);
    const finish = (outcome: Layout | string) => {
      clearTimeout(timer);
      if (!controller.signal.aborted) setResult(outcome);
    };
    getLayout(chart, options, controller.signal).then(finish, (error: Error) =>
      finish(error.message),
    );
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [chart, JSON.stringify(options)]);
  if (typeof result === 'string')
    return <p class="empty bad">Cannot lay out the chart: {result}</p>;
  if (result) return children(result);
  return (
    <p class="empty" role="status">
      <progress aria-label="Layout" /> Computing layout …
    </p>
  );
};
