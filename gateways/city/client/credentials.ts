/**
 * Reads the file of `--nats-creds`: either one line `USER:PASSWORD`, or a user JWT and its seed as
 * the NATS tools write them. Messages never quote the file.
 */
import {
  type Authenticator,
  credsAuthenticator,
  usernamePasswordAuthenticator,
} from '@nats-io/transport-node';
import { decodeText, EncodingError } from '../../../protocol/input-text.ts';
import { readInputFile } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';

const JWT_MARKER = /-{3,}\s*BEGIN NATS USER JWT/;

const readText = (file: string): string => {
  try {
    return decodeText(readInputFile(file));
  } catch (error) {
    throw error instanceof EncodingError ? new OperatorError(`${file} ${error.message}`) : error;
  }
};

/** Reads a file with one line `USER:PASSWORD`. Blank lines and `#` comments are ignored. */
export const readLogin = (file: string): { user: string; password: string } => {
  const lines = readText(file)
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const [, user, password] = /^([^:]+):(.+)$/.exec(lines[0] ?? '') ?? [];
  if (lines.length === 1 && user !== undefined && password !== undefined) return { user, password };
  throw new OperatorError(
    `${file} contains no NATS credentials: write one line USER:PASSWORD into it, ` +
      'or pass a credentials file that the NATS tools wrote',
  );
};

const readCredentials = (file: string): Authenticator => {
  const text = readText(file);
  if (JWT_MARKER.test(text)) return credsAuthenticator(new TextEncoder().encode(text));
  const { user, password } = readLogin(file);
  return usernamePasswordAuthenticator(user, password);
};

/**
 * Creates an authenticator that reads the file for each login, so that a corrected password needs
 * no restart. Throws `OperatorError` if the file is invalid now.
 */
export const createAuthenticator = (file: string): Authenticator => {
  let authenticate = readCredentials(file);
  return (nonce) => {
    try {
      authenticate = readCredentials(file);
    } catch {
      // The file is being replaced; the last valid credentials remain in use.
    }
    return authenticate(nonce);
  };
};
