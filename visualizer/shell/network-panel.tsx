/** Fault injection controls for the whole network: packet loss, latency and partitions. */
import { useState } from 'preact/hooks';
import type { ViewModel } from '../view-model/view-model.ts';

export const NetworkPanel = ({ model }: { model: ViewModel }) => {
  const network = model.slow.value?.district.network;
  if (!model.source.can('weather') && !model.source.can('heal')) return null;
  const weather = {
    loss: Math.round((network?.lossRatio ?? 0) * 100),
    latency: network?.latencyMsMax ?? 1,
  };
  const change = ({ loss, latency }: typeof weather) => {
    const action = { kind: 'weather' as const, lossRatio: loss / 100, latencyMsMax: latency };
    void model.act(action, `Packet loss set to ${loss} % and maximum latency to ${latency} ms.`);
  };
  const isHurt =
    network && (network.sides.length > 0 || network.cuts.length + network.slow.length > 0);
  const { node } = model.selection.value;
  return (
    <section aria-label="Network">
      <h2>Network</h2>
      <Slider
        name="Loss"
        unit="%"
        min={0}
        max={60}
        step={5}
        value={weather.loss}
        change={(loss) => change({ ...weather, loss })}
      />
      <Slider
        name="Delay"
        unit="ms"
        min={1}
        max={401}
        step={20}
        value={weather.latency}
        change={(latency) => change({ ...weather, latency })}
      />
      <div class="action-buttons">
        <button
          type="button"
          disabled={node === undefined}
          title="Partition the selected node from all other nodes"
          onClick={() =>
            node !== undefined &&
            void model.act({ kind: 'partition', sides: [[node]] }, `${node} is isolated.`)
          }
        >
          Isolate {node ?? 'node'}
        </button>
        <button
          type="button"
          disabled={!isHurt}
          onClick={() =>
            void model.act({ kind: 'heal' }, 'All partitions and link faults were removed.')
          }
        >
          Heal
        </button>
      </div>
      <p class="faint">To partition the network, draw a line on the map (X).</p>
    </section>
  );
};

interface SliderProps {
  readonly name: string;
  readonly unit: string;
  readonly min: number;
  readonly max: number;
  readonly step: number;
  readonly value: number;
  readonly change: (value: number) => void;
}

/** A slider that displays the current value, or the pending value while the user drags it. */
const Slider = ({ name, unit, value, change, ...range }: SliderProps) => {
  const [moved, setMoved] = useState<number>();
  const shown = moved ?? value;
  return (
    <label class="slider">
      <span>{name}</span>
      <input
        type="range"
        {...range}
        value={shown}
        onInput={({ currentTarget }) => setMoved(Number(currentTarget.value))}
        onChange={({ currentTarget }) => {
          change(Number(currentTarget.value));
          setMoved(undefined);
        }}
      />
      <output>
        {shown} {unit}
      </output>
    </label>
  );
};
