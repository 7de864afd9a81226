/** The time bar of the Actors view. It moves from event to event, with the keys of the other views. */
import { useEffect } from 'preact/hooks';
import { PlaybackButtons } from '../../elements/playback-buttons.tsx';
import { formatTimestamp } from '../../view-model/format.ts';
import type { ActorsModel } from './actors-model.ts';

export const ActorTimeBar = ({ model }: { model: ActorsModel }) => {
  useKeys(model);
  const [steps, index] = [model.steps.value, model.index.value];
  const step = steps[index];
  return (
    <footer class="time-bar">
      <PlaybackButtons
        isPaused={model.isPaused.value}
        isLive={!model.isPaused.value}
        liveLabel="Live"
        onPrevious={() => model.step(-1)}
        onToggle={() => model.toggle()}
        onNext={() => model.step(1)}
        onLive={() => model.goLive()}
      />
      <div class="track">
        <input
          type="range"
          aria-label="Playback position"
          aria-valuetext={`event ${index + 1} of ${steps.length}`}
          min={0}
          max={Math.max(0, steps.length - 1)}
          value={index}
          onInput={({ currentTarget }) => model.pauseAt(Number(currentTarget.value))}
        />
      </div>
      <time class="clock">{step ? formatTimestamp(step.atMs) : '–'}</time>
    </footer>
  );
};

/** The document gets a key before the window, whose shortcuts skip an event that was handled. */
const useKeys = (model: ActorsModel): void => {
  useEffect(() => {
    const handlers = new Map([
      [' ', () => model.toggle()],
      ['ArrowLeft', () => model.step(-1)],
      ['ArrowRight', () => model.step(1)],
      ['l', () => model.goLive()],
      ['End', () => model.goLive()],
    ]);
    const onKeyDown = (event: KeyboardEvent) => {
      const { key, target, defaultPrevented, ctrlKey, metaKey, altKey } = event;
      const handler = handlers.get(key);
      if (!handler || defaultPrevented || ctrlKey || metaKey || altKey) return;
      const owners = key === ' ' ? 'input, select, button, summary' : '[type=range], select';
      if (target instanceof Element && target.closest(owners)) return;
      event.preventDefault();
      handler();
    };
    document.addEventListener('keydown', onKeyDown);
    return () => document.removeEventListener('keydown', onKeyDown);
  }, [model]);
};
