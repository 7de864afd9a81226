/** Says which invariant was violated, and offers the steps that led there. */
import { createViolationEpisode } from '../model/replay/violation-episode.ts';
import type { PaneProps } from '../view-model/view-model.ts';

export const ViolationBanner = ({ model }: PaneProps) => {
  const history = model.throttledFrame.value?.history;
  // The banner stays while the past is displayed.
  const violation = history?.violation;
  if (!history || !violation) return null;
  return (
    <div class="link-line violation-line">
      <p role="alert">
        <strong>{violation.text}</strong>
        {model.source.kind === 'city' && ' The simulation has stopped.'}
      </p>
      <button
        type="button"
        onClick={() => model.startReplay(createViolationEpisode(history, violation))}
      >
        Replay the steps that led here
      </button>
    </div>
  );
};
