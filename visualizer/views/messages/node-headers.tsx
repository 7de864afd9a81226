/** The column headers of the sequence diagram: each node's name and role, above its lifeline. */

import { roleSymbolOf } from '../../elements/badge.ts';
import { type DistrictView, leaderOf } from '../../model/district-view.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import type { SequenceScene } from './scene.ts';
import type { Frame } from './sequence.tsx';

interface Props {
  readonly model: ViewModel;
  readonly scene: SequenceScene;
  readonly frame: Frame;
  readonly district: DistrictView;
}

export const NodeHeaders = ({
  model,
  scene: { columns, omittedCount },
  frame,
  district,
}: Props) => {
  const leader = leaderOf(district)?.node;
  return (
    <div class="node-heads" style={{ width: `${frame.width}px` }}>
      {omittedCount > 0 && <span class="faint">{omittedCount} more</span>}
      {columns.map((id) => {
        const node = district.nodes.get(id);
        const symbol = node ? roleSymbolOf(node) : '◎';
        const isSelected = model.selection.value.node === id;
        const select = () => {
          const intersection = node?.intersection;
          model.selection.value = isSelected
            ? {}
            : { node: id, ...(intersection !== undefined && { intersection }) };
        };
        return (
          <button
            key={id}
            type="button"
            class={id === leader ? 'leader' : ''}
            aria-pressed={isSelected}
            style={{ left: `${frame.x(id)}px` }}
            onClick={select}
          >
            {symbol !== '' && <span aria-hidden="true">{symbol} </span>}
            {id}
          </button>
        );
      })}
    </div>
  );
};
