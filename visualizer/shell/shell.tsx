/** The layout around the views: the top bar, the panes, the side panel and the time bar. */

import { OutcomeList } from '../elements/outcome-list.tsx';
import type { PastChoice } from '../model/event-log/local-period.ts';
import type { SourceAddress } from '../sources/source-address.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { ActorTimeBar } from '../views/actors/actor-time-bar.tsx';
import { StartUpBanner } from '../views/map/start-up-banner.tsx';
import type { FileOpener } from './file-opener.ts';
import { useKeyboardShortcuts } from './keyboard-shortcuts.ts';
import { MachinesPane, useActorsModel } from './machines-pane.tsx';
import { NoticeLine } from './notice-line.tsx';
import { Panes, panes } from './panes.tsx';
import { PastBanner, PastForm } from './past-controls.tsx';
import { SidePanel } from './side-panel.tsx';
import { TimeBar } from './time-bar.tsx';
import { TopBar } from './top-bar.tsx';
import { ViolationBanner } from './violation-banner.tsx';

interface Props {
  readonly model: ViewModel;
  readonly onNavigate: (address: SourceAddress) => void;
  readonly opener: FileOpener;
  readonly onOpenPast: (choice: PastChoice | undefined) => void;
}

export const Shell = ({ model, onNavigate, opener, onOpenPast }: Props) => {
  useKeyboardShortcuts(model);
  const actors = useActorsModel(model);
  const hasMap = !model.isMachinesOnly.value && panes.isOpen('map');
  return (
    <div class="shell" data-currency={model.currency.value}>
      <TopBar model={model} onNavigate={onNavigate} opener={opener} />
      <ErrorBanner model={model} />
      <PastBanner model={model} onOpen={onOpenPast} />
      {!hasMap && <StartUpBanner model={model} />}
      <main>
        {model.isMachinesOnly.value ? (
          <MachinesPane model={model} actors={actors} />
        ) : (
          <>
            <Panes model={model} />
            <SidePanel model={model} opener={opener} />
            <OutcomeList model={model} />
          </>
        )}
      </main>
      {actors.isShown.value ? (
        <ActorTimeBar model={actors} />
      ) : (
        <TimeBar model={model}>
          <PastForm model={model} onOpen={onOpenPast} />
        </TimeBar>
      )}
      <NoticeLine model={model} />
    </div>
  );
};

/**
 * A full-width banner that appears when the connection or the last node is lost, because the views
 * are then out of date. Otherwise its place is free for a violated invariant.
 */
const ErrorBanner = ({ model }: { model: ViewModel }) => {
  const connection = model.connection.value;
  if (connection.state !== 'lost' && model.isDeserted.value) {
    return (
      <p class="link-line" role="alert">
        <strong>No node is running.</strong> Plans, orders, alarms and the history are shown as they
        were last reported.
      </p>
    );
  }
  if (connection.state !== 'lost') return <ViolationBanner model={model} />;
  return (
    <p class="link-line" role="alert">
      <strong>Disconnected.</strong> {connection.reason}.
      {model.throttledFrame.value && ' Showing the last known state, without its colours.'}
    </p>
  );
};
