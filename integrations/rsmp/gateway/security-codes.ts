/**
 * Stores the two SXL security codes in a file that only its owner can read: `{"1": "…", "2": "…"}`.
 * RSMP has no stronger authentication than codes inside messages, so the codes are compared in
 * constant time and never logged, and repeated failures cause a temporary lockout.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import { closeSync, fstatSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { causeOf } from '../../../runtime/files/system-errors.ts';

export const INCORRECT = 'Incorrect security code';
/** Number of consecutive incorrect codes that triggers a temporary lockout. */
const WRONG_MAX = 5;
const WAIT_MS = 60_000;
const FILE_BYTES_MAX = 4_096;
const OTHERS = 0o077;

const code = Type.String({ minLength: 1, maxLength: 200 });
const isCodes = schemaCheck(
  Type.Object({ 1: code, 2: code }, { additionalProperties: false }),
).isValid;

type Level = 1 | 2;
type Codes = Record<Level, string>;

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest();

export class SecurityCodes {
  readonly #file: string;
  readonly #now: () => number;
  #codes: Codes;
  #wrong = 0;
  #waitUntilMs = 0;

  /** Throws an `OperatorError` if the file is invalid or accessible to other users. */
  constructor(file: string, now: () => number = () => performance.now()) {
    this.#file = file;
    this.#now = now;
    this.#codes = readCodes(file);
  }

  /**
   * Verifies a security code. Returns the reason for rejecting it, or undefined if it is accepted.
   */
  refusal(level: Level, given: string): string | undefined {
    if (this.#now() < this.#waitUntilMs)
      return `${INCORRECT}: too many failed attempts, try again in one minute`;
    const isRight = timingSafeEqual(digestOf(given), digestOf(this.#codes[level]));
    this.#wrong = isRight ? 0 : this.#wrong + 1;
    if (this.#wrong >= WRONG_MAX) {
      this.#wrong = 0;
      this.#waitUntilMs = this.#now() + WAIT_MS;
    }
    return isRight ? undefined : INCORRECT;
  }

  /** Changes a security code and writes it to the file. */
  change(level: Level, next: string): void {
    const codes = { ...this.#codes, [level]: next };
    if (!isCodes(codes)) throw new OperatorError('a security code must have 1 to 200 characters');
    const draft = `${this.#file}.new`;
    try {
      writeFileSync(draft, `${JSON.stringify(codes)}\n`, { mode: 0o600 });
      renameSync(draft, this.#file);
    } catch (error) {
      throw new OperatorError(`the security code cannot be stored: ${causeOf(error)}`);
    }
    this.#codes = codes;
  }
}

const readCodes = (file: string): Codes => {
  const text = textOf(file);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    value = undefined;
  }
  if (isCodes(value)) return value;
  throw new OperatorError(
    `${file} must contain the two security codes in the format {"1": "…", "2": "…"}`,
  );
};

const textOf = (file: string): string => {
  let fd: number;
  try {
    fd = openSync(file, 'r');
  } catch (error) {
    throw new OperatorError(`${file} cannot be read: ${causeOf(error)}`);
  }
  try {
    const stat = fstatSync(fd);
    if (!stat.isFile() || stat.size > FILE_BYTES_MAX) {
      throw new OperatorError(`${file} is not a security code file`);
    }
    if ((stat.mode & OTHERS) !== 0 && process.platform !== 'win32') {
      throw new OperatorError(`${file} is accessible to other users; run chmod 600 ${file}`);
    }
    return readFileSync(fd, 'utf8');
  } finally {
    closeSync(fd);
  }
};
