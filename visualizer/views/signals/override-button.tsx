/** Sets a signal to flash or dark, or holds one of its stages. */
import { useState } from 'preact/hooks';
import { formatOverride } from '../../../protocol/district/log/order-text.ts';
import { OperationButton } from '../../elements/operation-button.tsx';
import type { SignalRow } from '../../model/signal-rows.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import { useDuration } from './duration-field.tsx';

interface Choice {
  readonly name: string;
  readonly spec: { readonly order: 'flash' | 'dark' | 'stage'; readonly of?: string };
}

const FLASH: Choice = { name: 'Flash', spec: { order: 'flash' } };

export const OverrideButton = ({ model, row }: { model: ViewModel; row: SignalRow }) => {
  const { intersection, label, orders } = row;
  const choices: Choice[] = [
    FLASH,
    { name: 'Dark', spec: { order: 'dark' } },
    ...intersection.stages.map(({ id, green }) => ({
      name: `Hold stage ${id} (${green.join(', ')})`,
      spec: { order: 'stage' as const, of: id },
    })),
  ];
  const [name, setName] = useState(FLASH.name);
  const { spec } = choices.find((choice) => choice.name === name) ?? FLASH;
  const { field, duration, phrase, reset } = useDuration();
  const command = spec.of ? `Hold stage ${spec.of} at ${label}` : `Set ${label} to ${spec.order}`;
  return (
    <OperationButton
      model={model}
      operation={{ kind: 'order', intersection: intersection.id, ...spec, ...duration }}
      label="Override…"
      hint={`Set ${label} to flash or dark, or hold a stage`}
      title={`${command} ${phrase}`}
      onOpen={() => {
        setName(FLASH.name);
        reset();
      }}
    >
      <label class="field">
        Override
        <select value={name} onChange={({ currentTarget }) => setName(currentTarget.value)}>
          {choices.map((choice) => (
            <option key={choice.name}>{choice.name}</option>
          ))}
        </select>
      </label>
      {field}
      {orders.length > 0 && (
        <p class="warn">
          {intersection.id} already has an order: {orders.map(formatOverride).join(', ')}.
        </p>
      )}
      <p class="faint">Each green first completes its minimum, its amber and its red clearance.</p>
    </OperationButton>
  );
};
