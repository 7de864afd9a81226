/**
 * Global keyboard shortcuts of the web UI. The map handles additional shortcuts while it has focus.
 */
import { useEffect } from 'preact/hooks';
import type { ViewModel } from '../view-model/view-model.ts';
import { views } from '../views/views.ts';
import { panes } from './panes.tsx';

/** Time skipped by Shift + arrow key. */
const JUMP_MS = 1000;

export const KEYS: readonly (readonly [string, string])[] = [
  ['Space', 'pause or resume'],
  ['← →', 'previous or next event (with Shift: skip one second)'],
  ['L', 'jump to live'],
  ['1 2 …', 'switch view'],
  ['N P', 'next or previous intersection (map)'],
  ['+ − 0', 'zoom in, zoom out, fit (map, charts)'],
  ['X', 'draw a line that partitions the network (map)'],
];

export const useKeys = (model: ViewModel): void => {
  useEffect(() => {
    const hear = (event: KeyboardEvent) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      if (event.target instanceof Element && event.target.closest('input, select, textarea'))
        return;
      // A focused button handles the space bar itself.
      const isButton = event.target instanceof Element && event.target.closest('button') !== null;
      if (isButton && event.key === ' ') return;
      const act = actOf(model, event);
      if (!act) return;
      event.preventDefault();
      act();
    };
    addEventListener('keydown', hear);
    return () => removeEventListener('keydown', hear);
  }, [model]);
};

const actOf = (model: ViewModel, { key, shiftKey }: KeyboardEvent): (() => void) | undefined => {
  const jump = (ms: number) => () => model.pause((model.moment.value?.t ?? 0) + ms);
  switch (key) {
    case ' ':
      return () => model.toggle();
    case 'ArrowLeft':
      return shiftKey ? jump(-JUMP_MS) : () => model.step(true);
    case 'ArrowRight':
      return shiftKey ? jump(JUMP_MS) : () => model.step(false);
    case 'l':
    case 'End':
      return () => model.live();
    default: {
      const view = views[Number(key) - 1];
      return view && (() => panes.show(0, view.id));
    }
  }
};
