/**
 * The side panel: the guided actions, the details of the current selection, and the network controls.
 */
import type { ViewModel } from '../view-model/view-model.ts';
import type { FileOpener } from './file-opener.ts';
import { FilePanel } from './file-panel.tsx';
import { FirstSteps } from './first-steps.tsx';
import { NetworkPanel } from './network-panel.tsx';
import { SelectionPanel } from './selection-panel.tsx';

export const SidePanel = ({ model, opener }: { model: ViewModel; opener: FileOpener }) => {
  const frame = model.throttledFrame.value;
  const { node, intersection } = model.selection.value;
  const isNode = node !== undefined && frame?.district.nodes.has(node) === true;
  const isSelected =
    isNode || frame?.district.streets.intersections.some(({ id }) => id === intersection);
  const { readOnly } = model.source;
  return (
    <aside
      class={readOnly === undefined ? 'side-panel' : 'side-panel read-only'}
      aria-label="Selection"
    >
      <FirstSteps model={model} />
      {isSelected && <SelectionPanel model={model} />}
      <NetworkPanel model={model} />
      <FilePanel opener={opener} source={model.source} />
    </aside>
  );
};
