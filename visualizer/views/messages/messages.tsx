/**
 * The messages view: a sequence diagram up to the displayed time, including lost and duplicate
 * messages, and a detail panel for the selected message.
 */

import { signal } from '@preact/signals';
import type { RefObject } from 'preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { EmptyState } from '../../elements/empty-state.tsx';
import { useSize } from '../../elements/use-size.ts';
import { leaderOf } from '../../model/district-view.ts';
import { defineChoice } from '../../sources/page-address.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { PaneProps, PlaybackFrame } from '../../view-model/view-model.ts';
import { ReplayBar } from '../cluster/replay-bar.tsx';
import { findExchange, MessageDetails } from './details.tsx';
import { MessageFilter } from './filter.tsx';
import { NodeHeaders } from './node-headers.tsx';
import { buildSequenceScene, type SequenceScene } from './scene.ts';
import { Sequence } from './sequence.tsx';
import { MessageText } from './text-alternative.tsx';
import { TimeColumn } from './time-column.tsx';
import { formatTypeSelection, parseTypeSelection } from './type-selection.ts';
import './messages.css';

const types = defineChoice('types', { parse: parseTypeSelection, format: formatTypeSelection });
/** This state is at module level so that it persists when the user switches views. */
const selectedKey = signal<string | undefined>(undefined);

export const MessagesPane = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  if (!playback || model.source.logged) {
    return (
      <EmptyState title="No nodes to show">
        The messages between nodes appear here as a sequence diagram. They need a running district,
        a simulation or a journal.
      </EmptyState>
    );
  }
  return <Messages model={model} playback={playback} />;
};

const Messages = ({ model, playback }: PaneProps & { playback: PlaybackFrame }) => {
  const containerRef = useRef<HTMLDivElement>(null);
  const { width } = useSize(containerRef);
  const key = selectedKey.value;
  const position = model.replay.position.value;
  const scene = buildSequenceScene(playback, {
    types: types.value,
    selectedKey: key,
    node: model.selection.value.node,
    widthPx: width,
    position,
  });
  const exchange =
    key === undefined
      ? undefined
      : (scene.exchanges.find((candidate) => candidate.key === key) ?? findExchange(key, playback));
  const onSelect = (next: string | undefined) => {
    selectedKey.value = next;
  };
  return (
    <div class="messages">
      <div class="messages-main">
        {position && <ReplayBar model={model} playback={playback} />}
        <MessageFilter
          counts={scene.counts}
          selection={scene.types}
          onChange={(next) => {
            types.value = next;
          }}
        />
        <DiagramArea
          containerRef={containerRef}
          isDrawn={width > 0}
          model={model}
          playback={playback}
          scene={scene}
          onSelect={onSelect}
          selectedKey={key}
        />
        <Legend omittedCount={scene.omittedCount} />
      </div>
      {exchange && (
        <aside class="messages-side" aria-label="Selected message">
          <button type="button" class="close" onClick={() => onSelect(undefined)}>
            Close
          </button>
          <MessageDetails
            model={model}
            playback={playback}
            exchange={exchange}
            onSelect={onSelect}
          />
        </aside>
      )}
    </div>
  );
};

interface DiagramAreaProps extends PaneProps {
  readonly containerRef: RefObject<HTMLDivElement | null>;
  /** False until the width of the container is known. */
  readonly isDrawn: boolean;
  readonly playback: PlaybackFrame;
  readonly scene: SequenceScene;
  readonly selectedKey: string | undefined;
  readonly onSelect: (key: string | undefined) => void;
}

const DiagramArea = (props: DiagramAreaProps) => {
  const { model, playback, scene, containerRef, isDrawn, selectedKey, onSelect } = props;
  useMessageSelection(containerRef, scene, { selectedKey, onSelect });
  const { exchanges, frame } = scene;
  const lastKey = exchanges.at(-1)?.key;
  // Scroll to the latest message, unless a message is selected.
  useLayoutEffect(() => {
    const { current } = containerRef;
    if (!current || !isDrawn) return;
    if (lastKey !== undefined && selectedKey === undefined)
      current.scrollTop = current.scrollHeight;
  }, [lastKey, selectedKey, isDrawn, scene.rows.height, model.replay.step]);
  useLayoutEffect(() => {
    if (selectedKey === undefined) return;
    containerRef.current
      ?.querySelector('.message-label.chosen')
      ?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  }, [selectedKey]);
  return (
    <div class="sequence-place" ref={containerRef}>
      {isDrawn && (
        <>
          <NodeHeaders model={model} scene={scene} playback={playback} />
          {exchanges.length === 0 ? (
            <p class="empty">
              No messages of the selected types shortly before {formatTimestamp(playback.t)}. Select
              more types above, or kill the leader to see an election.
            </p>
          ) : (
            <div class="sequence-rows" style={{ width: `${frame.width}px` }}>
              <Sequence scene={scene} selectedKey={selectedKey} />
              <TimeColumn rows={scene.rows} />
            </div>
          )}
        </>
      )}
      <MessageText exchanges={exchanges} leader={leaderOf(playback.district)?.node} />
    </div>
  );
};

interface MessageSelection {
  readonly selectedKey: string | undefined;
  readonly onSelect: (key: string | undefined) => void;
}

/**
 * Lets the user select a message by clicking, or with the arrow keys while the diagram has focus.
 */
const useMessageSelection = (
  containerRef: { current: HTMLElement | null },
  { exchanges }: SequenceScene,
  { selectedKey, onSelect }: MessageSelection,
): void => {
  useEffect(() => {
    const { current } = containerRef;
    if (!current) return undefined;
    // The diagram handles keyboard input, so it must be focusable.
    current.tabIndex = 0;
    current.setAttribute('role', 'group');
    current.setAttribute(
      'aria-label',
      'Messages. Use the up and down arrow keys to select a message.',
    );
    const step = (offset: number) => () => {
      const index = exchanges.findIndex(({ key }) => key === selectedKey);
      const next = index < 0 ? exchanges.at(-1) : exchanges[index + offset];
      if (next) onSelect(next.key);
    };
    const keys: Record<string, () => void> = {
      ArrowUp: step(-1),
      ArrowDown: step(1),
      Escape: () => onSelect(undefined),
    };
    const onKeyDown = (event: KeyboardEvent) => {
      const handler = keys[event.key];
      if (!handler || event.target !== current) return;
      event.preventDefault();
      handler();
    };
    const onClick = ({ target }: MouseEvent) => {
      const element = target instanceof Element ? target.closest('[data-key]') : null;
      onSelect(element?.getAttribute('data-key') ?? undefined);
    };
    const container = current;
    container.addEventListener('keydown', onKeyDown);
    container.addEventListener('click', onClick);
    return () => {
      container.removeEventListener('keydown', onKeyDown);
      container.removeEventListener('click', onClick);
    };
  }, [containerRef, exchanges, selectedKey, onSelect]);
};

const Legend = ({ omittedCount }: { omittedCount: number }) => (
  <ul class="messages-legend">
    <li>● sent</li>
    <li class="bad">○ refusal</li>
    <li>▶ received</li>
    <li>▶▶ duplicate, dropped</li>
    <li class="bad">✕ lost</li>
    <li class="faint">┄ may still arrive</li>
    <li class="leads">★ becomes leader</li>
    {omittedCount > 0 && <li>{omittedCount} not shown; select a node on the map to show it</li>}
  </ul>
);
