/** A button group that selects the time range of a diagram, as a number of minutes or cycles. */

interface Props {
  readonly label: string;
  readonly unit: string;
  readonly counts: readonly number[];
  readonly chosen: number;
  readonly choose: (count: number) => void;
}

export const CountChoice = ({ label, unit, counts, chosen, choose }: Props) => (
  <div class="buttons" role="toolbar" aria-label={label}>
    {counts.map((count) => (
      <button
        key={count}
        type="button"
        class="live"
        aria-pressed={count === chosen}
        onClick={() => choose(count)}
      >
        {count} {unit}
      </button>
    ))}
  </div>
);
