/**
 * The time bar: playback controls (live, pause, step, rewind and speed), and buttons to save the
 * journal and share a link.
 */

import type { RenderableProps } from 'preact';
import { PlaybackButtons } from '../elements/playback-buttons.tsx';
import type { Note } from '../model/district-view.ts';
import { serialiseJournal } from '../sources/file-source.ts';
import { formatTimestamp } from '../view-model/format.ts';
import type { ViewModel } from '../view-model/view-model.ts';
import { downloadFile } from './download.ts';

const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 5, 10, 30];

export const TimeBar = ({ model, children }: RenderableProps<{ model: ViewModel }>) => {
  const frame = model.throttledFrame.value;
  const mode = model.mode.value;
  const isPaused = mode.kind === 'still' && !model.replay.position.value?.isPlaying;
  const isDisconnected = model.currency.value === 'disconnected';
  return (
    <footer class="time-bar">
      <PlaybackButtons
        isPaused={isPaused}
        isLive={mode.kind === 'live' && !isDisconnected}
        liveLabel={model.source.kind === 'file' || isDisconnected ? 'End' : 'Live'}
        onPrevious={() => model.step(true)}
        onToggle={() => model.toggle()}
        onNext={() => model.step(false)}
        onLive={() => model.goLive()}
      />
      {frame && <Timeline model={model} />}
      <output class="clock" aria-label="Time">
        {frame ? formatTimestamp(frame.t) : '–'}
      </output>
      <select
        aria-label="Speed"
        title="Playback speed"
        value={String(model.speed.value)}
        onChange={({ currentTarget }) => model.setSpeed(Number(currentTarget.value))}
      >
        {SPEEDS.map((speed) => (
          <option key={speed} value={String(speed)}>
            {speed} ×
          </option>
        ))}
      </select>
      {children}
      <ExportButtons model={model} />
    </footer>
  );
};

/** The journal's timeline, with markers for elections, faults and process events. */
const Timeline = ({ model }: { model: ViewModel }) => {
  const frame = model.throttledFrame.value;
  if (!frame) return null;
  const { history, t, district } = frame;
  const [first, last] = [history.firstMs, Math.max(model.endMs, history.firstMs + 1)];
  const toPercent = (atMs: number) => ((atMs - first) / (last - first)) * 100;
  const isMarked = ({ kind, t: at }: Note) =>
    at >= first && (kind === 'election' || kind === 'fault' || kind === 'process');
  return (
    <div class="track">
      <input
        type="range"
        aria-label="Playback position"
        aria-valuetext={formatTimestamp(t)}
        min={first}
        max={last}
        step="1"
        value={t}
        onInput={({ currentTarget }) => model.pause(Number(currentTarget.value))}
      />
      <svg preserveAspectRatio="none" viewBox="0 0 100 1" aria-hidden="true">
        {district.notes.filter(isMarked).map((note) => (
          <line
            key={`${note.t} ${note.text}`}
            class={note.kind}
            x1={toPercent(note.t)}
            x2={toPercent(note.t)}
            y1="0"
            y2="1"
          />
        ))}
      </svg>
    </div>
  );
};

/** Buttons to save the journal and to copy a link to the current point in time. */
const ExportButtons = ({ model }: { model: ViewModel }) => {
  const save = async () => {
    const frame = model.frame.value;
    if (!frame) return;
    const { history, district } = frame;
    const contents = await model.source.allContents?.();
    const text = serialiseJournal(history.toSnapshot(), contents);
    downloadFile(`${district.name}.jsonl`, text, 'application/x-ndjson');
  };
  const share = async () => {
    const frame = model.frame.value;
    const link = frame && model.source.linkTo?.(frame.t);
    if (link === undefined) return;
    history.replaceState(null, '', link);
    const isCopied = await navigator.clipboard?.writeText(link).then(
      () => true,
      () => false,
    );
    const text = isCopied
      ? 'Copied a link to this point in time.'
      : 'The URL in the address bar now links to this point in time.';
    model.notice.value = { text, isError: false };
  };
  return (
    <div class="keep">
      <button type="button" title="Save the journal as JSON Lines" onClick={() => void save()}>
        Save
      </button>
      {model.source.linkTo && (
        <button
          type="button"
          title="Copy a link to this point in time"
          onClick={() => void share()}
        >
          Link
        </button>
      )}
    </div>
  );
};
