/** Fault injection controls for the whole network: packet loss, latency and partitions. */
import { useState } from 'preact/hooks';
import type { ViewModel } from '../view-model/view-model.ts';

export const NetworkPanel = ({ model }: { model: ViewModel }) => {
  const network = model.throttledFrame.value?.district.network;
  if (!model.can('weather') && !model.can('heal')) return null;
  const conditions = {
    loss: Math.round((network?.lossRatio ?? 0) * 100),
    latency: network?.latencyMsMax ?? 1,
  };
  const setConditions = ({ loss, latency }: typeof conditions) => {
    const action = { kind: 'weather' as const, lossRatio: loss / 100, latencyMsMax: latency };
    void model.act(action, `Packet loss set to ${loss} % and maximum latency to ${latency} ms.`);
  };
  const hasFaults =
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
        value={conditions.loss}
        onChange={(loss) => setConditions({ ...conditions, loss })}
      />
      <Slider
        name="Delay"
        unit="ms"
        min={1}
        max={401}
        step={20}
        value={conditions.latency}
        onChange={(latency) => setConditions({ ...conditions, latency })}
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
          disabled={!hasFaults}
          onClick={() =>
            void model.act({ kind: 'heal' }, 'All partitions and link faults were removed.')
          }
        >
          Heal
        </button>
      </div>
      <p class="faint">To partition the network, press X on the map, and then draw a line.</p>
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
  readonly onChange: (value: number) => void;
}

/** A slider that displays the current value, or the pending value while the user drags it. */
const Slider = ({ name, unit, value, onChange, ...range }: SliderProps) => {
  const [pending, setPending] = useState<number>();
  const displayed = pending ?? value;
  return (
    <label class="slider">
      <span>{name}</span>
      <input
        type="range"
        {...range}
        value={displayed}
        onInput={({ currentTarget }) => setPending(Number(currentTarget.value))}
        onChange={({ currentTarget }) => {
          onChange(Number(currentTarget.value));
          setPending(undefined);
        }}
      />
      <output>
        {displayed} {unit}
      </output>
    </label>
  );
};
