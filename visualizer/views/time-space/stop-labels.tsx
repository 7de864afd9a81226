/**
 * The distance axis of the time-space diagram: a label for each intersection. Labels of close
 * intersections are moved apart, and a leader line joins each label to its true position.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { formatDistance } from '../../../protocol/district/length.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { Corridor } from '../../../simulation/time-space/corridor.ts';
import { type DistrictView, formatIntersection, type Streets } from '../../model/district-view.ts';
import { nameStops } from '../../model/time-space/street-names.ts';
import type { ViewModel } from '../../view-model/view-model.ts';
import type { Frame } from './axis.tsx';

/** A generous estimate of the width of a character in a label. */
export const CHARACTER_PX = 8.5;
const LINE_PX = 14;
const LEADER_PX = 10;
/** The room that a label loses to its leader line, border and padding. */
const INSET_PX = LEADER_PX + 8;
/** On screens narrower than this, such as phones, the labels omit the offset. */
const NARROW_SCREEN_PX = 600;
const COLUMN_PX = { narrow: { min: 64, max: 112 }, wide: { min: 150, max: 220 } };

export interface LabelColumn {
  readonly widthPx: number;
  /** The height that each label needs. */
  readonly rowPx: number;
  /** The text of each label, by intersection id. */
  readonly names: ReadonlyMap<string, string>;
  readonly isNarrow: boolean;
}

/** Shortens a text in the middle, because imported ids often differ only at their ends. */
export const abbreviate = (text: string, lengthMax: number): string => {
  const characters = [...text];
  if (characters.length <= lengthMax) return text;
  const head = Math.ceil((lengthMax - 1) / 2);
  return characters.toSpliced(head, characters.length - lengthMax + 1, '…').join('');
};

/** Breaks a name into at most two lines, at a space if possible. */
const wrapName = (name: string, lineLength: number): string => {
  if (name.length <= lineLength) return name;
  const space = name.lastIndexOf(' ', lineLength);
  const end = space > 0 ? space : lineLength;
  return `${name.slice(0, end)}\n${abbreviate(name.slice(end).trimStart(), lineLength)}`;
};

export const computeLabelColumn = (
  corridor: Corridor,
  streets: Streets,
  paneWidthPx: number,
): LabelColumn => {
  const isNarrow = paneWidthPx < NARROW_SCREEN_PX;
  const { min, max } = isNarrow ? COLUMN_PX.narrow : COLUMN_PX.wide;
  const fullNames = [...nameStops(corridor, streets)];
  const longest = Math.max(...fullNames.map(([, name]) => name.length));
  const widthPx = Math.min(max, Math.max(min, Math.ceil(longest * CHARACTER_PX) + INSET_PX));
  const lineLength = Math.floor((widthPx - INSET_PX) / CHARACTER_PX);
  const nameLines = longest > lineLength ? 2 : 1;
  const rowPx = (nameLines + 1) * LINE_PX + 4;
  const names = new Map(fullNames.map(([id, name]) => [id, wrapName(name, lineLength)]));
  return { widthPx, rowPx, names, isNarrow };
};

interface PlacedLabel {
  readonly intersection: Intersection;
  readonly distanceM: number;
  readonly stopY: number;
  readonly labelY: number;
}

/** Places the labels from the bottom up, then moves down those that pass the top of the plot. */
export const placeLabels = (
  { stops }: Corridor,
  y: (distanceM: number) => number,
  { frame, column: { rowPx } }: { frame: Frame; column: LabelColumn },
): PlacedLabel[] => {
  let previousY = frame.height - frame.bottom + rowPx / 2 + 2;
  return stops.map((stop, k) => {
    const stopY = y(stop.distanceM);
    previousY = Math.min(stopY, previousY - rowPx);
    const highestY = frame.top + (stops.length - 1 - k) * rowPx;
    return { ...stop, stopY, labelY: Math.max(previousY, highestY) };
  });
};

export const LeaderLines = ({ labels, frame }: { labels: PlacedLabel[]; frame: Frame }) => (
  <path
    class="leader-line"
    d={labels
      .map(({ stopY, labelY }) => `M${frame.left - LEADER_PX} ${labelY}L${frame.left} ${stopY}`)
      .join('')}
  />
);

/** Returns an intersection's offset, or its control mode if it is not following the plan. */
const describeControl = (district: DistrictView, id: string): string | undefined => {
  const node = [...district.nodes.values()].find(({ intersection }) => intersection === id);
  if (node?.standing === 'down') return 'node down';
  const { free, offsetS } =
    district.plan?.plan.intersections.find((entry) => entry.id === id) ?? {};
  if (free && (node?.mode ?? 'actuated') === 'actuated') return 'free';
  if (node?.mode !== undefined && node.mode !== 'coordinated') return node.mode;
  return offsetS === undefined ? undefined : `offset ${Math.round(offsetS)} s`;
};

interface Props {
  readonly model: ViewModel;
  readonly district: DistrictView;
  readonly label: PlacedLabel;
  readonly column: LabelColumn;
}

export const StopLabel = ({ model, district, label, column }: Props) => {
  const { intersection, distanceM, labelY } = label;
  const { id } = intersection;
  const [node] = nodesOf(intersection);
  const isSelected = model.selection.value.intersection === id;
  const select = () => {
    const selection = { intersection: id, ...(node !== undefined && { node }) };
    model.selection.value = isSelected ? {} : selection;
  };
  const name = formatIntersection(district.streets, id);
  const control = column.isNarrow ? undefined : describeControl(district, id);
  return (
    <button
      type="button"
      class="stop"
      title={name}
      aria-pressed={isSelected}
      data-stop={id}
      style={{ top: `${labelY}px`, width: `${column.widthPx - LEADER_PX}px` }}
      onClick={select}
    >
      <b>{column.names.get(id)}</b>
      <span>
        {formatDistance(distanceM, district.streets.lengthUnit)}
        {control && ` · ${control}`}
      </span>
    </button>
  );
};
