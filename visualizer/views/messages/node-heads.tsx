/** The column headers of the sequence diagram: each node's name and role, above its lifeline. */

import { signOf } from '../../elements/badge.ts';
import { type DistrictView, leaderOf } from '../../model/district-view.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import type { Scene } from './scene.ts';
import type { Frame } from './sequence.tsx';

interface Props {
  readonly model: ViewModel;
  readonly scene: Scene;
  readonly frame: Frame;
  readonly district: DistrictView;
}

export const NodeHeads = ({ model, scene: { columns, left }, frame, district }: Props) => {
  const leader = leaderOf(district)?.node;
  return (
    <div class="node-heads" style={{ width: `${frame.width}px` }}>
      {left > 0 && <span class="faint">{left} more</span>}
      {columns.map((id) => {
        const node = district.nodes.get(id);
        const sign = node ? signOf(node) : '◎';
        const isChosen = model.selection.value.node === id;
        const select = () => {
          const intersection = node?.intersection;
          model.selection.value = isChosen
            ? {}
            : { node: id, ...(intersection !== undefined && { intersection }) };
        };
        return (
          <button
            key={id}
            type="button"
            class={id === leader ? 'leader' : ''}
            aria-pressed={isChosen}
            style={{ left: `${frame.x(id)}px` }}
            onClick={select}
          >
            {sign !== '' && <span aria-hidden="true">{sign} </span>}
            {id}
          </button>
        );
      })}
    </div>
  );
};
