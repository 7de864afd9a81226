/**
 * The messages view: a sequence diagram up to the displayed time, including lost and duplicate
 * messages, and a detail panel for the selected message.
 */
import { signal } from '@preact/signals';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { useSize } from '../../elements/use-size.ts';
import { leaderOf } from '../../model/district-view.ts';
import { timeText } from '../../view-model/format.ts';
import type { Moment, PaneProps } from '../../view-model/view-model.ts';
import { Details, exchangeNamed } from './details.tsx';
import { Filter } from './filter.tsx';
import { NodeHeads } from './node-heads.tsx';
import { type Scene, sceneOf } from './scene.ts';
import { frameOf, Sequence } from './sequence.tsx';
import { MessageText } from './text-alternative.tsx';
import './messages.css';

/** Heartbeat and clock synchronisation messages, which outnumber all others by hundreds to one. */
const ROUTINE: readonly string[] = [
  'detector.beat',
  'detector.pulse',
  'detector.probe',
  'detector.alive',
  'timekeeper.ask',
  'timekeeper.tell',
  'membership.announce',
  'lease.renew',
  'lease.grant',
];

/** This state is at module level so that it persists when the user switches views. */
const hidden = signal<ReadonlySet<string>>(new Set(ROUTINE));
const chosen = signal<string | undefined>(undefined);

export const MessagesPane = ({ model }: PaneProps) => {
  const moment = model.slow.value;
  if (!moment) return <p class="empty">No data yet.</p>;
  const key = chosen.value;
  const scene = sceneOf(moment, {
    hidden: hidden.value,
    chosen: key,
    node: model.selection.value.node,
  });
  const exchange =
    key === undefined
      ? undefined
      : (scene.exchanges.find((one) => one.key === key) ?? exchangeNamed(key, moment));
  const choose = (next: string | undefined) => {
    chosen.value = next;
  };
  return (
    <div class="messages">
      <div class="messages-main">
        <Filter counts={scene.counts} hidden={hidden} routine={ROUTINE} />
        <Drawn model={model} moment={moment} scene={scene} choose={choose} chosen={key} />
        <Legend />
      </div>
      {exchange && (
        <aside class="messages-side" aria-label="Selected message">
          <button type="button" class="close" onClick={() => choose(undefined)}>
            Close
          </button>
          <Details model={model} moment={moment} exchange={exchange} choose={choose} />
        </aside>
      )}
    </div>
  );
};

interface DrawnProps extends PaneProps {
  readonly moment: Moment;
  readonly scene: Scene;
  readonly chosen: string | undefined;
  readonly choose: (key: string | undefined) => void;
}

const Drawn = ({ model, moment, scene, chosen, choose }: DrawnProps) => {
  const place = useRef<HTMLDivElement>(null);
  const { width } = useSize(place);
  useChoice(place, scene, { chosen, choose });
  const { exchanges } = scene;
  const last = exchanges.at(-1)?.key;
  // Scroll to the latest message, unless a message is selected.
  useLayoutEffect(() => {
    const { current } = place;
    if (last !== undefined && current && chosen === undefined)
      current.scrollTop = current.scrollHeight;
  }, [last, chosen]);
  const frame = frameOf(scene, width);
  return (
    <div class="sequence-place" ref={place}>
      {width > 0 && (
        <>
          <NodeHeads model={model} scene={scene} frame={frame} district={moment.district} />
          {exchanges.length === 0 ? (
            <p class="empty">
              No messages of the selected types in the minute before {timeText(moment.t)}.
            </p>
          ) : (
            <Sequence scene={scene} frame={frame} chosen={chosen} timeText={timeText} />
          )}
        </>
      )}
      <MessageText exchanges={exchanges} leader={leaderOf(moment.district)?.node} />
    </div>
  );
};

interface Choice {
  readonly chosen: string | undefined;
  readonly choose: (key: string | undefined) => void;
}

/**
 * Lets the user select a message by clicking, or with the arrow keys while the diagram has focus.
 */
const useChoice = (
  place: { current: HTMLElement | null },
  { exchanges }: Scene,
  { chosen, choose }: Choice,
): void => {
  useEffect(() => {
    const { current } = place;
    if (!current) return undefined;
    // The diagram handles keyboard input, so it must be focusable.
    current.tabIndex = 0;
    current.setAttribute('role', 'group');
    current.setAttribute(
      'aria-label',
      'Messages. Use the up and down arrow keys to select a message.',
    );
    const step = (by: number) => () => {
      const at = exchanges.findIndex(({ key }) => key === chosen);
      const next = at < 0 ? exchanges.at(-1) : exchanges[at + by];
      if (next) choose(next.key);
    };
    const keys: Record<string, () => void> = {
      ArrowUp: step(-1),
      ArrowDown: step(1),
      Escape: () => choose(undefined),
    };
    const press = (event: KeyboardEvent) => {
      const act = keys[event.key];
      if (!act || event.target !== current) return;
      event.preventDefault();
      act();
    };
    const click = ({ target }: MouseEvent) => {
      const found = target instanceof Element ? target.closest('[data-key]') : null;
      choose(found?.getAttribute('data-key') ?? undefined);
    };
    const drawing = current;
    drawing.addEventListener('keydown', press);
    drawing.addEventListener('click', click);
    return () => {
      drawing.removeEventListener('keydown', press);
      drawing.removeEventListener('click', click);
    };
  }, [place, exchanges, chosen, choose]);
};

const Legend = () => (
  <ul class="messages-legend">
    <li>● sent</li>
    <li>▶ received</li>
    <li>▶▶ duplicate, dropped</li>
    <li class="bad">✕ lost</li>
    <li class="faint">┄ may still arrive</li>
    <li class="leads">★ becomes leader</li>
  </ul>
);
