/**
 * Renders one pane, or two side by side. Each pane has tabs that select its view. The open views
 * are stored in the URL fragment.
 */
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { Icon } from '../elements/icon.tsx';
import { readFragment, writeFragment } from '../sources/page-address.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { views } from '../views/views.ts';
import { ViewTabs } from './view-tabs.tsx';

const PANES_MAX = 2;

const readOpenIds = (): string[] | undefined =>
  readFragment('view')
    // A space is a plus sign in the address.
    ?.split(/[+ ]/)
    .filter((id) => views.some((view) => view.id === id))
    .slice(0, PANES_MAX);

const openIds = signal<readonly string[]>(readOpenIds() ?? [views[0]?.id ?? '']);

const setOpenIds = (ids: readonly string[]): void => {
  openIds.value = ids;
  writeFragment({ view: ids.join(' ') });
};

export const panes = {
  isOpen: (id: string) => openIds.value.includes(id),
  /** Opens the views that a changed fragment names. Otherwise the open ones stay. */
  followAddress: () => setOpenIds(readOpenIds() ?? openIds.value),
  show: (paneIndex: number, id: string) =>
    setOpenIds(openIds.value.map((current, k) => (k === paneIndex ? id : current))),
  /** Opens a second pane with a view that is not already open. */
  split: () => {
    const other = views.find(({ id }) => !openIds.value.includes(id));
    if (other) setOpenIds([...openIds.value, other.id]);
  },
  close: (paneIndex: number) => setOpenIds(openIds.value.toSpliced(paneIndex, 1)),
};

export const Panes = ({ model }: { model: ViewModel }) => {
  if (openIds.value.length === 0) setOpenIds([views[0]?.id ?? '']);
  const { value: ids } = openIds;
  const { value: requested } = model.requestedView;
  useEffect(() => {
    if (requested === undefined) return;
    model.requestedView.value = undefined;
    if (!openIds.value.includes(requested)) panes.show(0, requested);
  }, [model, requested]);
  return (
    <div class="panes">
      {ids.map((id, paneIndex) => (
        <section
          key={paneIndex}
          class="pane"
          aria-label={views.find((view) => view.id === id)?.title}
        >
          <div class="tabs">
            <ViewTabs
              selectedId={id}
              hasShortcuts={paneIndex === 0}
              onSelect={(next) => panes.show(paneIndex, next)}
            />
            {ids.length < PANES_MAX ? (
              <button
                type="button"
                class="split"
                title="Open a second pane"
                aria-label="Open a second pane"
                onClick={panes.split}
              >
                <Icon name="split" />
              </button>
            ) : (
              <button
                type="button"
                title="Close this pane"
                aria-label="Close this pane"
                onClick={() => panes.close(paneIndex)}
              >
                <Icon name="close" />
              </button>
            )}
          </div>
          <div class="pane-body" role="tabpanel">
            <PaneBody id={id} model={model} />
          </div>
        </section>
      ))}
    </div>
  );
};

const PaneBody = ({ id, model }: { id: string; model: ViewModel }) => {
  const view = views.find((candidate) => candidate.id === id);
  return view ? <view.Pane model={model} /> : null;
};
