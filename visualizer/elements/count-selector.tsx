/** A button group that selects the time range of a diagram, as a number of minutes or cycles. */

interface Props {
  readonly label: string;
  readonly unit: string;
  readonly counts: readonly number[];
  readonly selected: number;
  readonly onSelect: (count: number) => void;
}

export const CountSelector = ({ label, unit, counts, selected, onSelect }: Props) => (
  <div class="buttons" role="toolbar" aria-label={label}>
    {counts.map((count) => (
      <button
        key={count}
        type="button"
        class="live"
        aria-pressed={count === selected}
        onClick={() => onSelect(count)}
      >
        {count} {unit}
      </button>
    ))}
  </div>
);
