/** Says why the chart of a node shows no current state. */
import { type NodeView, roleOf } from '../../model/district-view.ts';
import { formatTimestamp } from '../../view-model/format.ts';

export const NodeNotice = ({ view }: { view: NodeView }) => {
  const notice = describeOutage(view);
  if (!notice) return null;
  return (
    <p class="chart-notice" role="status">
      <strong>{notice.fact}</strong> {notice.detail}
    </p>
  );
};

const describeOutage = (view: NodeView): { fact: string; detail: string } | undefined => {
  const { node, standing, lastLineMs = 0 } = view;
  if (standing === 'down')
    return { fact: `${node} is not running.`, detail: 'Its machines have no state.' };
  const fact = 'This state is out of date.';
  if (standing === 'stalled') return { fact, detail: `${node} is suspended.` };
  if (roleOf(view) !== 'silent') return undefined;
  return { fact, detail: `${node} has reported nothing since ${formatTimestamp(lastLineMs)}.` };
};
