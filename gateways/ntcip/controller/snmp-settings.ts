/** The address of a controller and the credentials for it. Secrets are read from files only. */
import { statSync } from 'node:fs';
import { decodeText, EncodingError } from '../../../protocol/input-text.ts';
import { readInputFile } from '../../../runtime/files/file-content.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';

export const SNMP_VERSIONS = ['1', '2c', '3'] as const;
export const AUTH_PROTOCOLS = ['md5', 'sha', 'sha224', 'sha256', 'sha384', 'sha512'] as const;
/** AES-128, and AES-256 with Blumenthal's or Reeder's key extension. */
export const PRIVACY_PROTOCOLS = ['aes', 'aes256b', 'aes256r'] as const;

const SNMP_PORT = 161;
const DEFAULT_COMMUNITY = 'public';
const SECRET_BYTES_MAX = 1_024;
/** RFC 3414, section 11.2. */
const PASSWORD_CHARS_MIN = 8;

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

interface Secret<Protocol> {
  readonly protocol: Protocol;
  readonly password: string;
}

export interface User {
  readonly name: string;
  readonly authentication: Secret<(typeof AUTH_PROTOCOLS)[number]>;
  readonly privacy?: Secret<(typeof PRIVACY_PROTOCOLS)[number]>;
}

export type Credentials =
  | { readonly version: '1' | '2c'; readonly community: string }
  | { readonly version: '3'; readonly user: User };

export interface CredentialOptions {
  readonly snmpVersion?: (typeof SNMP_VERSIONS)[number];
  readonly communityFile?: string;
  readonly user?: string;
  readonly authProtocol: (typeof AUTH_PROTOCOLS)[number];
  readonly authPasswordFile?: string;
  readonly privacyProtocol: (typeof PRIVACY_PROTOCOLS)[number];
  readonly privacyPasswordFile?: string;
}

/** Parses `HOST`, `HOST:PORT` or `[IPV6]:PORT`. */
export const parseEndpoint = (text: string): Endpoint => {
  const [, ipv6, name, digits] = /^(?:\[([\da-f:.]+)\]|([\w.-]+))(?::(\d+))?$/i.exec(text) ?? [];
  const host = ipv6 ?? name;
  const port = Number(digits ?? SNMP_PORT);
  if (host === undefined || port < 1 || port > 65_535 || /\.jsonc?$/i.test(text)) {
    throw new OperatorError(
      `${text} is not the address of a controller; write HOST or HOST:PORT, such as 10.0.0.5:161`,
    );
  }
  return { host, port };
};

export const formatEndpoint = ({ host, port }: Endpoint): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** Reads the secrets. The version defaults to 3 if there is a user, and otherwise to 1. */
export const readCredentials = (options: CredentialOptions): Credentials => {
  const { user: name, communityFile, authPasswordFile, privacyPasswordFile } = options;
  const hasUserOption = (name ?? authPasswordFile ?? privacyPasswordFile) !== undefined;
  const { snmpVersion: version = hasUserOption ? '3' : '1' } = options;
  if (version !== '3') {
    if (hasUserOption) {
      throw new OperatorError(`SNMP version ${version} has no users; use --snmp-version 3`);
    }
    const community = communityFile === undefined ? DEFAULT_COMMUNITY : readSecret(communityFile);
    return { version, community };
  }
  if (communityFile !== undefined) {
    throw new OperatorError('SNMP version 3 has no community; remove --community-file');
  }
  if (name === undefined || authPasswordFile === undefined) {
    throw new OperatorError('SNMP version 3 needs --user and --auth-password-file');
  }
  const authentication = {
    protocol: options.authProtocol,
    password: readPassword(authPasswordFile),
  };
  if (privacyPasswordFile === undefined) return { version, user: { name, authentication } };
  const privacy = {
    protocol: options.privacyProtocol,
    password: readPassword(privacyPasswordFile),
  };
  return { version, user: { name, authentication, privacy } };
};

const readPassword = (file: string): string => {
  const password = readSecret(file);
  if (password.length >= PASSWORD_CHARS_MIN) return password;
  throw new OperatorError(
    `${file}: an SNMP version 3 password has at least ${PASSWORD_CHARS_MIN} characters`,
  );
};

const readSecret = (file: string): string => {
  const error = new OperatorError(`${file} must contain the secret alone, on one line of text`);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats && (stats.size > SECRET_BYTES_MAX || stats.isCharacterDevice())) throw error;
  try {
    const secret = decodeText(readInputFile(file)).replace(/[\r\n]+$/, '');
    if (secret === '' || /[\r\n]/.test(secret)) throw error;
    return secret;
  } catch (cause) {
    throw cause instanceof EncodingError ? error : cause;
  }
};
