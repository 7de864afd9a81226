/** The column headers of the sequence diagram: each node's name and role, above its lifeline. */

import { roleSymbolOf } from '../../elements/badge.ts';
import { listLeaders } from '../../model/district-view.ts';
import { isTimeOfDay } from '../../view-model/format.ts';
import type { PlaybackFrame, ViewModel } from '../../view-model/view-model.ts';
import { TIME_COLUMN_PX } from './columns.ts';
import type { SequenceScene } from './scene.ts';

interface Props {
  readonly model: ViewModel;
  readonly scene: SequenceScene;
  readonly playback: PlaybackFrame;
}

export const NodeHeaders = ({
  model,
  scene: { columns, frame },
  playback: { district, t },
}: Props) => {
  const leaders = listLeaders(district).map(({ node }) => node);
  return (
    <div
      class={`node-heads ${frame.isCompact ? 'compact' : ''}`}
      style={{ width: `${frame.width}px` }}
    >
      <span style={{ width: `${TIME_COLUMN_PX}px` }}>
        {isTimeOfDay(t) ? 'Time of day' : 'Time (min:s)'}
      </span>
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
            class={leaders.includes(id) ? 'leader' : ''}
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
