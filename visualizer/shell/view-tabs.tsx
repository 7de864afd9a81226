/**
 * The tabs of a pane. As in the ARIA tabs pattern, they are one stop for the Tab key, and the arrow
 * keys move between them.
 */
import { views } from '../views/views.ts';

interface Props {
  readonly selectedId: string;
  /** True if the number keys switch the view of this pane. */
  readonly hasShortcuts: boolean;
  readonly onSelect: (id: string) => void;
}

export const ViewTabs = ({ selectedId, hasShortcuts, onSelect }: Props) => (
  <div class="tab-list" role="tablist" aria-label="Views" onKeyDown={onKeyDown}>
    {views.map(({ id, title }, k) => (
      <button
        key={id}
        type="button"
        role="tab"
        aria-selected={id === selectedId}
        tabIndex={id === selectedId ? 0 : -1}
        title={hasShortcuts && k < 9 ? `${title} (${k + 1})` : title}
        onClick={() => onSelect(id)}
      >
        {title}
      </button>
    ))}
  </div>
);

const onKeyDown = (event: KeyboardEvent): void => {
  const { target, key } = event;
  if (!(target instanceof HTMLElement) || event.shiftKey || event.altKey) return;
  const { firstElementChild: first, lastElementChild: last } = target.parentElement ?? {};
  const candidates: Record<string, Element | null | undefined> = {
    ArrowLeft: target.previousElementSibling ?? last,
    ArrowRight: target.nextElementSibling ?? first,
    Home: first,
    End: last,
  };
  const next = candidates[key];
  if (!(next instanceof HTMLElement)) return;
  event.preventDefault();
  next.focus();
  next.click();
};
