/** The buttons of a time bar: previous event, pause or resume, next event, and live. */
import { Icon } from './icon.tsx';

interface Props {
  readonly isPaused: boolean;
  readonly isLive: boolean;
  readonly liveLabel: string;
  readonly onPrevious: () => void;
  readonly onToggle: () => void;
  readonly onNext: () => void;
  readonly onLive: () => void;
}

export const PlaybackButtons = (props: Props) => {
  const { isPaused, isLive, liveLabel, onPrevious, onToggle, onNext, onLive } = props;
  return (
    <div class="buttons" role="toolbar" aria-label="Time">
      <button
        type="button"
        title="Previous event (←)"
        aria-label="Previous event"
        onClick={onPrevious}
      >
        <Icon name="back" />
      </button>
      <button
        type="button"
        class="play"
        title={isPaused ? 'Resume (space)' : 'Pause (space)'}
        aria-label={isPaused ? 'Resume' : 'Pause'}
        onClick={onToggle}
      >
        <Icon name={isPaused ? 'play' : 'pause'} />
      </button>
      <button type="button" title="Next event (→)" aria-label="Next event" onClick={onNext}>
        <Icon name="on" />
      </button>
      <button
        type="button"
        class="live"
        aria-pressed={isLive}
        title="Jump to the latest state (L)"
        onClick={onLive}
      >
        <span aria-hidden="true">●</span> {liveLabel}
      </button>
    </div>
  );
};
