/**
 * The cluster view. It opens with a drawing of the nodes and their logs, which also shows the steps
 * of a replay. Below are active alarms, operator overrides, the nodes' figures, notable events and
 * the committed commands.
 */
import { EmptyState } from '../../elements/empty-state.tsx';
import { OrderList } from '../../elements/order-list.tsx';
import type { PaneProps } from '../../view-model/view-model.ts';
import { AlarmList } from './alarm-list.tsx';
import { ClusterDrawing } from './drawing.tsx';
import { LogRows } from './log-rows.tsx';
import { LogTable } from './log-table.tsx';
import { NodeTable } from './node-table.tsx';
import { NoteList } from './note-list.tsx';
import { ReplayBar } from './replay-bar.tsx';
import { SignalRows } from './signal-rows.tsx';
import './cluster.css';

export const ClusterPane = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  if (!playback || model.source.logged) {
    return (
      <EmptyState title="No nodes to show">
        The nodes, their roles, active alarms and the replicated log appear here. They need a
        running district, a simulation or a journal.
      </EmptyState>
    );
  }
  const { step, position } = model.replay;
  const replay = position.value?.replay;
  return (
    <div class="cluster">
      <ReplayBar model={model} playback={playback} />
      <div class="cluster-picture">
        <ClusterDrawing model={model} playback={playback} step={step} />
        {replay && step?.kind === 'signals' ? (
          <SignalRows replay={replay} />
        ) : (
          <LogRows district={playback.district} replay={replay} step={step} />
        )}
      </div>
      <div class="standing">
        <AlarmList model={model} playback={playback} />
        <OrderList district={playback.district} />
      </div>
      <NodeTable model={model} playback={playback} />
      <div class="cluster-lists">
        <NoteList model={model} playback={playback} />
        <LogTable playback={playback} />
      </div>
    </div>
  );
};
