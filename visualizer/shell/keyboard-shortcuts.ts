/**
 * Global keyboard shortcuts of the web UI. The map handles additional shortcuts while it has focus.
 */
import { useEffect } from 'preact/hooks';
import type { ViewModel } from '../view-model/view-model.ts';
import { views } from '../views/views.ts';
import { panes } from './panes.tsx';

/** Time skipped by Shift + arrow key. */
const JUMP_MS = 1000;

export type Shortcut = readonly [keys: string, meaning: string];

/** An inspector's page has only charts: no map, no replay and no other view. */
export const INSPECTOR_SHORTCUTS: readonly Shortcut[] = [
  ['Space', 'pause or resume'],
  ['← →', 'previous or next event'],
  ['L', 'jump to live'],
  ['+ − 0', 'zoom in, zoom out, fit (chart)'],
  ['A', 'zoom to the active state (chart)'],
];

export const SHORTCUTS: readonly Shortcut[] = [
  ['Space', 'pause or resume'],
  ['← →', 'previous or next event (with Shift: skip one second, or a chapter of a replay)'],
  ['L', 'jump to live'],
  ['1 2 …', 'switch view'],
  ['I', 'open the selected intersection'],
  ['Esc', 'close the replay, or else the details of the selection'],
  ['N P', 'next or previous intersection (map)'],
  ['+ − 0', 'zoom in, zoom out, fit (map, charts)'],
  ['A', 'zoom to the active state (charts)'],
  ['X', 'draw a line that partitions the network (map)'],
];

export const useKeyboardShortcuts = (model: ViewModel): void => {
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
      // A closed list does not use Escape, and has the focus after a node was selected in it.
      const owners =
        event.key === 'Escape' ? 'input, textarea, dialog' : 'input, select, textarea, dialog';
      if (event.target instanceof Element && event.target.closest(owners)) return;
      // A focused button handles the space bar itself.
      const isButton =
        event.target instanceof Element && event.target.closest('button, summary') !== null;
      if (isButton && event.key === ' ') return;
      const handler = findHandler(model, event);
      if (!handler) return;
      event.preventDefault();
      handler();
    };
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, [model]);
};

const findHandler = (
  model: ViewModel,
  { key, shiftKey }: KeyboardEvent,
): (() => void) | undefined => {
  const jump = (ms: number) => () => {
    if (model.replay.position.value) model.replay.skipChapter(ms < 0);
    else model.pause((model.frame.value?.t ?? 0) + ms);
  };
  switch (key) {
    case ' ':
      return () => model.toggle();
    case 'ArrowLeft':
      return shiftKey ? jump(-JUMP_MS) : () => model.step(true);
    case 'ArrowRight':
      return shiftKey ? jump(JUMP_MS) : () => model.step(false);
    case 'Escape':
      return () => {
        if (model.replay.position.value) model.goLive();
        else model.selection.value = {};
      };
    case 'i':
      return () => model.openIntersection();
    case 'l':
    case 'End':
      return () => model.goLive();
    default: {
      const view = views[Number(key) - 1];
      return view && (() => panes.show(0, view.id));
    }
  }
};
