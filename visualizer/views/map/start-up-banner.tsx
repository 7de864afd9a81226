/**
 * Explains the first seconds of a district. For a large simulation it shows the progress instead:
 * every node exchanges messages with every other node, so the first virtual second costs more than
 * the minute after it.
 */
import { describeStartUp, measureStartUp } from '../../model/start-up.ts';
import type { PaneProps } from '../../view-model/view-model.ts';

/** From this number of nodes, a simulation starts noticeably slowly. */
const SLOW_START_NODES_MIN = 60;
/** The virtual time by which the nodes have formed a cluster. */
const FORMED_MS = 2000;
/** Signals that have shown no green by this time are not merely starting. */
const START_UP_MS = 60_000;

export const StartUpBanner = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  if (!playback || model.connection.value.state !== 'open' || model.replay.step) return null;
  const { t, district, history } = playback;
  const { size } = district.nodes;
  if (model.source.kind === 'city' && size >= SLOW_START_NODES_MIN && model.endMs < FORMED_MS) {
    const { step, share } = measureStartUp(district);
    return (
      <p class="start-up-line" role="status">
        <progress aria-label="Start-up" value={share} /> The {size} nodes are {step}. Start-up can
        take a minute; the signals start afterwards.
      </p>
    );
  }
  const text = t - history.firstMs < START_UP_MS && describeStartUp(district);
  if (!text) return null;
  return (
    <p class="start-up-line" role="status">
      <strong>Starting up.</strong> {text}
    </p>
  );
};
