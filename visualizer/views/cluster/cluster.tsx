/**
 * The cluster view, intended for distributed-systems engineers. It shows the nodes, active alarms,
 * operator overrides, notable events and the replicated log.
 */
import { OrderList } from '../../elements/order-list.tsx';
import type { PaneProps } from '../../view-model/view-model.ts';
import { AlarmList } from './alarm-list.tsx';
import { LogTable } from './log-table.tsx';
import { NodeTable } from './node-table.tsx';
import { NoteList } from './note-list.tsx';

export const ClusterPane = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  if (!playback) return <p class="empty">No data yet.</p>;
  return (
    <div class="cluster">
      <NodeTable model={model} playback={playback} />
      <div class="standing">
        <AlarmList model={model} playback={playback} />
        <OrderList district={playback.district} />
      </div>
      <div class="cluster-lists">
        <NoteList model={model} playback={playback} />
        <LogTable playback={playback} />
      </div>
    </div>
  );
};
