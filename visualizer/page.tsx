/**
 * Entry point of the web UI: selects the data source (simulation, live district or file) and
 * renders the page layout. The URL encodes what is displayed, so that it can be shared.
 *
 * The web UI uses no router, and no state library other than Preact signals. The map is a 2D
 * canvas, which is fast enough for two thousand lamps.
 */
import { effect, signal } from '@preact/signals';
import { render } from 'preact';
import type { PastChoice } from './model/event-log/local-period.ts';
import { DropZone } from './shell/drop-zone.tsx';
import { FileOpener } from './shell/file-opener.ts';
import { FileReportDialog } from './shell/file-report.tsx';
import { panes } from './shell/panes.tsx';
import { Shell } from './shell/shell.tsx';
import { applyTheme } from './shell/theme.ts';
import { readFragment, readQuery, writeQuery } from './sources/page-address.ts';
import type { Source } from './sources/source.ts';
import {
  createSource,
  resolveSourceAddress,
  type SourceAddress,
  writePastChoice,
  writeSource,
} from './sources/source-address.ts';
import { type Selection, ViewModel, type ViewOptions } from './view-model/view-model.ts';

const model = signal<ViewModel | undefined>(undefined);

/** Closes the current data source and opens a new one. */
const openSource = (source: Source, options?: ViewOptions): void => {
  model.value?.close();
  model.value = new ViewModel(source, options);
};

const navigate = (address: SourceAddress, selection: Selection = {}): void => {
  const untilMs = address.kind === 'city' ? address.plan.untilMs : 0;
  openSource(createSource(address), { pausedAtMs: untilMs > 0 ? untilMs : undefined, selection });
};

const opener = new FileOpener(openSource);

/** Opens the source and the selection that the address names. */
const openAddress = (): void => {
  const selection = { intersection: readQuery('intersection'), node: readQuery('node') };
  const file = readQuery('file');
  if (file === undefined) navigate(resolveSourceAddress(location), selection);
  else if (!opener.reopen(file, selection)) {
    writeSource({});
    navigate(resolveSourceAddress(location));
  }
};

/** Opens a period of the live district, in a view that can show it, or else the present. */
const openPast = (choice: PastChoice | undefined): void => {
  writePastChoice(choice);
  if (choice && !['intersection', 'measures', 'time-space'].some(panes.isOpen))
    panes.show(0, 'intersection');
  openAddress();
  // The page is rendered anew, which would leave a keyboard user at its top.
  requestAnimationFrame(() =>
    document.querySelector<HTMLElement>('[role=tab][aria-selected=true]')?.focus(),
  );
};

const Page = () => (
  <>
    {model.value && (
      <Shell
        key={model.value}
        model={model.value}
        onNavigate={navigate}
        opener={opener}
        onOpenPast={openPast}
      />
    )}
    <DropZone opener={opener} />
    <FileReportDialog opener={opener} />
  </>
);

applyTheme();
openAddress();
effect(() => {
  const { intersection, node } = model.value?.selection.value ?? {};
  writeQuery({ intersection, node });
});
// A browser does not reload for an address that differs only in its fragment, such as its token.
addEventListener('hashchange', () => {
  if (readFragment('token') !== undefined) openAddress();
  panes.followAddress();
});
const root = document.getElementById('page');
if (root) render(<Page />, root);
