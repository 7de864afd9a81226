/** Offers the latest episode for a replay and, during a replay, shows the sentence of each step. */
import { useEffect, useRef } from 'preact/hooks';
import { Icon } from '../../elements/icon.tsx';
import type { History } from '../../model/history.ts';
import { findChapter } from '../../model/replay/chapters.ts';
import { listEpisodes } from '../../model/replay/replay.ts';
import { formatDelay } from '../../model/wording.ts';
import { formatTimestamp } from '../../view-model/format.ts';
import type { ReplayPosition } from '../../view-model/replay-player.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import './replay-bar.css';

export const ReplayBar = ({ model, playback }: { model: ViewModel; playback: PlaybackFrame }) => {
  const position = model.replay.position.value;
  const barRef = useRef<HTMLElement>(null);
  const wasOpen = useRef(false);
  const isOpen = position !== undefined;
  // The pressed button disappears, so the keyboard focus needs a new place.
  useEffect(() => {
    if (isOpen) barRef.current?.closest('.cluster')?.scrollIntoView({ block: 'start' });
    if (isOpen !== wasOpen.current && document.activeElement === document.body)
      barRef.current?.querySelector<HTMLElement>('.primary')?.focus();
    wasOpen.current = isOpen;
  }, [isOpen]);
  return (
    <section ref={barRef} class="replay-bar" aria-label="Replay" data-open={isOpen}>
      {position ? (
        <Player model={model} {...position} />
      ) : (
        <Offer model={model} playback={playback} />
      )}
    </section>
  );
};

const Offer = ({ model, playback }: { model: ViewModel; playback: PlaybackFrame }) => {
  const [latest, ...earlier] = listEpisodes(playback.history).toReversed();
  if (!latest)
    return <p class="faint">After an election, a fault or a command, you can replay it here.</p>;
  return (
    <div class="replay-head">
      <button type="button" class="primary" onClick={() => model.startReplay(latest)}>
        <Icon name="play" /> Replay the {latest.title}
      </button>
      <span class="faint">step by step, as recorded at {formatTimestamp(latest.fromMs)}</span>
      <span class="room" />
      {earlier.length > 0 && (
        <select
          aria-label="Replay an earlier episode"
          onChange={({ currentTarget }) => {
            const episode = earlier[currentTarget.selectedIndex - 1];
            if (episode) model.startReplay(episode);
          }}
        >
          <option>Earlier …</option>
          {earlier.map(({ fromMs, title }) => (
            <option key={`${fromMs} ${title}`}>
              {formatTimestamp(fromMs)} {title}
            </option>
          ))}
        </select>
      )}
    </div>
  );
};

const Player = ({ model, replay, index, isPlaying }: ReplayPosition & { model: ViewModel }) => {
  const { steps, chapters, episode } = replay;
  const step = steps[index];
  if (!step) return null;
  return (
    <>
      <div class="replay-head">
        <div class="buttons">
          <button type="button" aria-label="Previous step" onClick={() => model.step(true)}>
            <Icon name="back" />
          </button>
          <button
            type="button"
            class="primary"
            aria-label={isPlaying ? 'Pause the replay' : 'Play the replay'}
            onClick={() => model.toggle()}
          >
            <Icon name={isPlaying ? 'pause' : 'play'} />
          </button>
          <button type="button" aria-label="Next step" onClick={() => model.step(false)}>
            <Icon name="on" />
          </button>
        </div>
        <h2>Replay of the {episode.title}</h2>
        <ol class="replay-chapters" aria-label="Chapters">
          {chapters.map(({ title, start }, k) => {
            const length = (chapters[k + 1]?.start ?? steps.length) - start;
            const share = Math.min(1, Math.max(0, (index + 1 - start) / length));
            return (
              <li key={start}>
                <button
                  type="button"
                  title={`Go to step ${start + 1}`}
                  aria-current={k === findChapter(chapters, index) ? 'step' : undefined}
                  style={{ '--done': `${100 * share}%` }}
                  onClick={() => model.replay.seek(start)}
                >
                  {title}
                </button>
              </li>
            );
          })}
        </ol>
        <button type="button" aria-label="Close the replay" onClick={() => model.goLive()}>
          <Icon name="close" />
        </button>
      </div>
      <p class="replay-step" aria-live="polite" data-step={step.kind} data-at={step.atMs}>
        <span class="replay-title">
          <strong>{step.title}</strong>
          <span class="faint">
            step {index + 1} of {steps.length}
            {index > 0 && `, at +${formatDelay(step.atMs - episode.fromMs)}`}
          </span>
        </span>{' '}
        <span>
          <span class="replay-text">{step.text}</span>{' '}
          {step.rule && <em class="replay-rule">{step.rule}</em>}
        </span>
      </p>
    </>
  );
};

/** Starts the replay of the latest episode from outside the Cluster view. */
export const ReplayShortcut = ({ model, history }: { model: ViewModel; history: History }) => {
  const latest = listEpisodes(history).at(-1);
  if (!latest) return null;
  return (
    <button type="button" onClick={() => model.startReplay(latest)}>
      Replay step by step
    </button>
  );
};
