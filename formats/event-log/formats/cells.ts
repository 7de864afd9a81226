/** Converts table cells, which may be strings, numbers or dates, and quotes them in messages. */

const CHAR_CODE_ZERO = 48;

/** Parses a range of decimal digits. Returns NaN if the range contains any other character. */
export const parseDigits = (text: string, from: number, to: number): number => {
  let value = 0;
  for (let k = from; k < to; k += 1) {
    const digit = text.charCodeAt(k) - CHAR_CODE_ZERO;
    if (!(digit >= 0 && digit <= 9)) return Number.NaN;
    value = value * 10 + digit;
  }
  return value;
};

const DECIMAL = /^[+-]?\d+(?:,0*|(?:\.\d*)?(?:e[+-]?\d+)?)$/i;

/** Parses a cell such as `82`, `82.0`, `82,0` or `8.2E+01`. Returns NaN if it is not an integer. */
export const parseIntegerCell = (value: unknown): number => {
  if (typeof value === 'number') return Number.isInteger(value) ? value : Number.NaN;
  if (typeof value !== 'string' || value === '') return Number.NaN;
  const number = parseDigits(value, 0, value.length);
  if (number >= 0) return number;
  const text = value.trim();
  return DECIMAL.test(text) ? parseIntegerCell(Number(text.replace(/,0*$/, ''))) : Number.NaN;
};

export const isIntegerCell = (value: unknown): boolean => !Number.isNaN(parseIntegerCell(value));

/** Returns the text of a cell without surrounding white space. */
export const formatCell = (value: unknown): string =>
  (typeof value === 'object' && value !== null
    ? JSON.stringify(value, (_, part) => (typeof part === 'bigint' ? `${part}` : part))
    : String(value ?? '')
  ).trim();

/** Normalises a device id, so that the ids in the log and in the detector file match. */
export const normaliseDeviceId = (value: unknown): string =>
  formatCell(value)
    .replace(/^(\d+)[.,]0+$/, '$1')
    .replace(/^\d(\.\d+)?E\+\d+$/i, (number) => `${Number(number)}`);

const QUOTED_LENGTH_MAX = 80;

/** Quotes a cell or a line for a message, shortened if it is long. */
export const quote = (value: unknown): string => {
  const text = formatCell(value);
  return `“${text.length > QUOTED_LENGTH_MAX ? `${text.slice(0, QUOTED_LENGTH_MAX)}…` : text}”`;
};
