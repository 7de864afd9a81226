/** The map legend, including a summary of the current network faults. */
import type { PaneProps } from '../../view-model/view-model.ts';
import { LampSymbol } from './lamp-symbol.tsx';

const LAMPS = [
  ['green', 'green'],
  ['greenPermissive', 'must yield'],
  ['amber', 'amber'],
  ['red', 'red'],
  ['redAmber', 'red-amber'],
  ['dark', 'dark'],
] as const;
const FLASHING_LAMPS = ['flashingGreen', 'flashingAmber', 'flashingRed'] as const;

export const MapLegend = ({ model }: PaneProps) => {
  const { network, nodes } = model.throttledFrame.value?.district ?? {};
  const [example] = (!model.source.logged && nodes?.values()) || [];
  const isPartitioned = network && network.sides.length > 0;
  return (
    <div class="map-legend">
      {network && network.lossRatio > 0 && (
        <p class="warn">··· {Math.round(network.lossRatio * 100)} % packet loss</p>
      )}
      {isPartitioned && (
        <p class="bad">✕ partitioned: {network.sides.map((side) => side.join(' ')).join(' | ')}</p>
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
