/** The map legend, including a summary of the current network faults. */
import type { PaneProps } from '../../view-model/view-model.ts';

const LAMPS = [
  ['●', 'green', 'green'],
  ['○', 'green', 'permissive green (must yield)'],
  ['▲', 'amber', 'amber'],
  ['■', 'red', 'red'],
  ['□', 'red', 'flashing'],
] as const;

export const MapLegend = ({ model }: PaneProps) => {
  const network = model.throttledFrame.value?.district.network;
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
        {LAMPS.map(([shape, colour, text]) => (
          <li key={text}>
            <span class={`lamp ${colour}`} aria-hidden="true">
              {shape}
            </span>
            {text}
          </li>
        ))}
        <li>
          <span class="star" aria-hidden="true">
            ★
          </span>
          leader
        </li>
      </ul>
    </div>
  );
};
