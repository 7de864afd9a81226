/** The map legend, including a summary of the current preemptions and network faults. */
import { ROLE_SYMBOLS, SUSPENDED_SYMBOL } from '../../elements/badge.ts';
import { listLatched } from '../../model/district-view.ts';
import { listPreemptions, type PreemptionView } from '../../model/preemptions.ts';
import { formatIds } from '../../model/wording.ts';
import type { PaneProps } from '../../view-model/view-model.ts';
import { LampSymbol } from './lamp-symbol.tsx';
import { StartUpBanner } from './start-up-banner.tsx';

const LAMPS = [
  ['green', 'green'],
  ['greenPermissive', 'must yield'],
  ['amber', 'amber'],
  ['red', 'red'],
  ['redAmber', 'red-amber'],
  ['dark', 'dark'],
] as const;
const FLASHING_LAMPS = ['flashingGreen', 'flashingAmber', 'flashingRed'] as const;

const NODE_MARKS = [
  [ROLE_SYMBOLS.candidate, 'candidate'],
  [ROLE_SYMBOLS.leaderless, 'no leader'],
  [SUSPENDED_SYMBOL, 'suspended'],
  [ROLE_SYMBOLS.stopped, 'stopped'],
  [ROLE_SYMBOLS.down, 'down'],
] as const;

const STATUS_TEXTS = [
  ['active', 'now at'],
  ['waiting', 'waiting (dashed) at'],
  ['upcoming', 'next (dashed) at'],
] as const;

const summarisePreemptions = (preemptions: readonly PreemptionView[]): string =>
  STATUS_TEXTS.flatMap(([status, text]) => {
    const ids = preemptions.flatMap((one) => (one.status === status ? one.intersection : []));
    return ids.length > 0 ? `${text} ${formatIds([...new Set(ids)])}` : [];
  }).join('; ');

export const MapLegend = ({ model }: PaneProps) => {
  const playback = model.throttledFrame.value;
  const { network, nodes } = playback?.district ?? {};
  const preemptions = playback ? listPreemptions(playback.district, playback.t) : [];
  const latched = playback ? listLatched(playback.district) : [];
  const [example] = (!model.source.logged && nodes?.values()) || [];
  const isPartitioned = network && network.sides.length > 0;
  return (
    <div class="map-legend">
      <StartUpBanner model={model} />
      {network && network.lossRatio > 0 && (
        <p class="warn">··· {Math.round(network.lossRatio * 100)} % packet loss</p>
      )}
      {isPartitioned && (
        <p class="bad">✕ partitioned: {network.sides.map((side) => side.join(' ')).join(' | ')}</p>
      )}
      {latched.length > 0 && <p class="bad">◯ latched after a fault: {formatIds(latched)}</p>}
      {preemptions.length > 0 && (
        <p class="preemptions">preemption {summarisePreemptions(preemptions)}</p>
      )}
      <ul>
        {LAMPS.map(([lamp, text]) => (
          <li key={lamp}>
            <LampSymbol lamp={lamp} /> {text}
          </li>
        ))}
        <li>
          {FLASHING_LAMPS.map((lamp) => (
            <LampSymbol key={lamp} lamp={lamp} />
          ))}{' '}
          flashing
        </li>
        <li>
          <LampSymbol lamp="green" isPedestrian />
          <LampSymbol lamp="red" isPedestrian /> pedestrians
        </li>
        <li>
          <span class="star" aria-hidden="true">
            ★
          </span>
          leader
        </li>
        <li>
          <span class="arrow-key" aria-hidden="true">
            ⇄
          </span>
          directions with green
        </li>
        {example && (
          <>
            <li>
              {NODE_MARKS.map(([symbol, text]) => (
                <span key={text} class="badge-key">
                  <b>{symbol}</b> {text}
                </span>
              ))}
            </li>
            <li>
              <i class="message-key election" /> election <i class="message-key" /> log messages
            </li>
          </>
        )}
        {example?.intersection !== undefined && (
          <li class="node-key">
            Node <b>{example.node}</b> is the computer of intersection <b>{example.intersection}</b>
            .
          </li>
        )}
      </ul>
    </div>
  );
};
