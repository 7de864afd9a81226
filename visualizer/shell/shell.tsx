/** The layout around the views: the top bar, the panes, the side panel and the time bar. */

import type { Source } from '../sources/source.ts';
import type { SourceAddress } from '../sources/source-address.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { useKeys } from './keys.ts';
import { NoticeLine } from './notice-line.tsx';
import { Panes } from './panes.tsx';
import { SidePanel } from './side-panel.tsx';
import { TimeBar } from './time-bar.tsx';
import { TopBar } from './top-bar.tsx';

interface Props {
  readonly model: ViewModel;
  readonly go: (place: SourceAddress) => void;
  readonly open: (source: Source) => void;
}

export const Shell = ({ model, go, open }: Props) => {
  useKeys(model);
  return (
    <div class="shell">
      <TopBar model={model} go={go} open={open} />
      <LinkLine model={model} />
      <main>
        <Panes model={model} />
        <SidePanel model={model} />
      </main>
      <TimeBar model={model} />
      <NoticeLine model={model} />
    </div>
  );
};

/**
 * A full-width banner that appears when the connection is lost, because the views are then out of
 * date.
 */
const LinkLine = ({ model }: { model: ViewModel }) => {
  const link = model.linked.value;
  if (link.state !== 'lost') return null;
  return (
    <p class="link-line" role="alert">
      <strong>Disconnected.</strong> {link.why}. Showing the last known state.
    </p>
  );
};
