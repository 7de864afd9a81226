/**
 * Stores the two SXL security codes in a file that only its owner can read: `{"1": "…", "2": "…"}`.
 * RSMP has no stronger authentication than codes inside messages, so the codes are compared in
 * constant time and never logged, and repeated failures cause a temporary lockout.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import { closeSync, fstatSync, openSync, readFileSync } from 'node:fs';
import { replacePrivateFilesSync } from '../../../platform/durable-file.ts';
import { tryParseJson } from '../../../protocol/json.ts';
import { Type } from '../../../protocol/schema.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { describeRepeatedKeys } from '../../../runtime/files/repeated-keys.ts';
import { describeCause } from '../../../runtime/files/system-errors.ts';

export const INCORRECT_CODE_MESSAGE = 'Incorrect security code';
/** Number of consecutive incorrect codes that triggers a temporary lockout. */
const MAX_FAILED_ATTEMPTS = 5;
const LOCKOUT_MS = 60_000;
const FILE_BYTES_MAX = 4_096;
const GROUP_AND_OTHER_PERMISSIONS = 0o077;

const code = Type.String({ minLength: 1, maxLength: 200 });
const isCodes = schemaCheck(
  Type.Object({ 1: code, 2: code }, { additionalProperties: false }),
).isValid;

type Level = 1 | 2;
type Codes = Record<Level, string>;

const sha256 = (text: string): Buffer => createHash('sha256').update(text).digest();

export class SecurityCodes {
  readonly #file: string;
  readonly #now: () => number;
  #codes: Codes;
  #failedAttempts = 0;
  #lockedUntilMs = 0;

  /** Throws an `OperatorError` if the file is invalid or accessible to other users. */
  constructor(file: string, now: () => number = () => performance.now()) {
    this.#file = file;
    this.#now = now;
    this.#codes = readCodes(file);
  }

  /**
   * Verifies a security code. Returns the reason for rejecting it, or undefined if it is accepted.
   */
  verify(level: Level, candidate: string): string | undefined {
    if (this.#now() < this.#lockedUntilMs)
      return `${INCORRECT_CODE_MESSAGE}: too many failed attempts, try again in one minute`;
    const isCorrect = timingSafeEqual(sha256(candidate), sha256(this.#codes[level]));
    this.#failedAttempts = isCorrect ? 0 : this.#failedAttempts + 1;
    if (this.#failedAttempts >= MAX_FAILED_ATTEMPTS) {
      this.#failedAttempts = 0;
      this.#lockedUntilMs = this.#now() + LOCKOUT_MS;
    }
    return isCorrect ? undefined : INCORRECT_CODE_MESSAGE;
  }

  /** Changes a security code and writes it to the file. */
  change(level: Level, next: string): void {
    const codes = { ...this.#codes, [level]: next };
    if (!isCodes(codes)) throw new OperatorError('a security code must have 1 to 200 characters');
    try {
      replacePrivateFilesSync([{ file: this.#file, text: `${JSON.stringify(codes)}\n` }]);
    } catch (error) {
      throw new OperatorError(`the security code cannot be stored: ${describeCause(error)}`);
    }
    this.#codes = codes;
  }
}

const readCodes = (file: string): Codes => {
  const text = readPrivateFile(file);
  const value = tryParseJson(text);
  const repeats = value === undefined ? undefined : describeRepeatedKeys(file, text);
  if (repeats !== undefined) throw new OperatorError(repeats);
  if (isCodes(value)) return value;
  throw new OperatorError(
    `${file} must contain the two security codes in the format {"1": "…", "2": "…"}`,
  );
};

const readPrivateFile = (file: string): string => {
  let fd: number;
  try {
    fd = openSync(file, 'r');
  } catch (error) {
    throw new OperatorError(`${file} cannot be read: ${describeCause(error)}`);
  }
  try {
    const stat = fstatSync(fd);
    if (!stat.isFile() || stat.size > FILE_BYTES_MAX) {
      throw new OperatorError(`${file} is not a security code file`);
    }
    if ((stat.mode & GROUP_AND_OTHER_PERMISSIONS) !== 0 && process.platform !== 'win32') {
      throw new OperatorError(`${file} is accessible to other users; run chmod 600 ${file}`);
    }
    return readFileSync(fd, 'utf8');
  } finally {
    closeSync(fd);
  }
};
