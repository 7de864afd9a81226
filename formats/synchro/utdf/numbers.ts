/**
 * Parses the numbers of Synchro files, which a spreadsheet may have saved in any locale. In a cell such
 * as `1.300`, the mark may separate decimals or thousands. Its range and the file's other cells decide.
 */

export interface Range {
  readonly min: number;
  readonly max: number;
  readonly isInteger?: boolean;
  /** The values that real files have. It only chooses between the two readings of a cell. */
  readonly plausible?: Range;
}

export interface NumberFormat {
  readonly separator: string;
  /** Returns the decimal marks that the file's unambiguous cells use. */
  readonly listDecimalMarks: () => readonly string[];
}

/** The fast path: nearly all of the cells of a city's file are written like this. */
const PLAIN_NUMBER = /^-?\d+(\.\d+)?$/;
/** A decimal number, optionally after an asterisk, which marks a value that overrides another. */
const DECIMAL = /^\*?([-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?)$/i;
/** Matches a thousands separator that cannot be a decimal mark, as in 1 234, 1'234 or 1.234,5. */
const GROUPING = /(?<=\d)([\s'’](?=\d{3}\b)|\.(?=(\d{3}\.)*\d{3},)|,(?=(\d{3},)*\d{3}\.))/g;
/** Matches a number whose repeated mark can only separate thousands, as in 1,234,567. */
const SEVERAL_GROUPS = /^-?\d{1,3}([.,])\d{3}(\1\d{3})+$/;
const ONE_GROUP = /^\*?[-+−]?[1-9]\d{0,2}([.,])\d{3}$/;

/** Parses a number, and takes a single point or comma for a decimal mark. */
export const parseDecimal = (cell: string | undefined): number | undefined => {
  if (cell === undefined) return undefined;
  if (PLAIN_NUMBER.test(cell)) return Number(cell);
  const text = cell.replaceAll(GROUPING, '').replace('−', '-');
  if (SEVERAL_GROUPS.test(text)) return Number(text.replace(/[.,]/g, ''));
  const digits = DECIMAL.exec(text.replace(',', '.'))?.[1];
  return digits === undefined ? undefined : Number(digits);
};

/** Returns the decimal marks of the cells that have only one reading, such as 0.92 or 1670,560. */
export const findDecimalMarks = (cells: Iterable<string>): string[] => {
  const marks = new Set<string>();
  for (const cell of cells) {
    const mark = /([.,])\d+$/.exec(cell)?.[1];
    if (mark === undefined || ONE_GROUP.test(cell) || SEVERAL_GROUPS.test(cell)) continue;
    if (parseDecimal(cell) !== undefined) marks.add(mark);
  }
  return [...marks];
};

export const isInRange = (value: number, { min, max, isInteger = false }: Range): boolean =>
  value >= min && value <= max && (!isInteger || Number.isInteger(value));

/**
 * Returns the values that a cell may have: none if it is no number, and two if it is ambiguous. The
 * caller checks the range of a single value.
 *
 * A cell that was typed by hand may not follow the file's format. So if the format and the plausible
 * range contradict each other, neither decides.
 */
export const listReadings = (cell: string, range: Range, format: NumberFormat): number[] => {
  const decimal = parseDecimal(cell);
  if (decimal === undefined) return [];
  // Nearly all of the 17 million cells of a year of counts are too short to match.
  const mark = cell.length < '1.000'.length ? undefined : ONE_GROUP.exec(cell)?.[1];
  if (mark === undefined) return [decimal];
  const thousands = Math.round(1000 * decimal);
  const readings = [decimal, thousands];
  const valid = readings.filter((value) => value >= range.min && value <= range.max);
  if (valid.length < 2) return [valid[0] ?? decimal];
  const plausible = readings.filter((value) => isInRange(value, { ...range, ...range.plausible }));
  const found = format.listDecimalMarks();
  const marks = found.length === 0 && format.separator === ',' ? ['.'] : found;
  const fitting = readings.filter((value) =>
    value === decimal ? marks.length === 0 || marks.includes(mark) : !marks.includes(mark),
  );
  if (plausible.length === 1)
    return fitting.some((one) => one === plausible[0]) ? plausible : readings;
  // A decimal mark is weak evidence in a file that has both, and for a number that needs no decimals.
  const isWeak = marks.includes(mark) && (marks.length > 1 || range.isInteger);
  return isWeak ? readings : fitting;
};

/** Describes a cell that has two readings. */
export const describeAmbiguity = (
  cell: string,
  [decimal = 0, thousands]: readonly number[],
): string => {
  const unambiguous = ONE_GROUP.test(`${decimal}`) ? decimal.toFixed(4) : decimal;
  return `“${cell}” with an ambiguous thousands separator (write ${unambiguous} or ${thousands})`;
};
