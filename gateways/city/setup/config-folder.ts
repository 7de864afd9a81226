/**
 * Writes the configuration of a city into a directory, with one folder for each host. Passwords are
 * generated once and kept in `passwords`, so that adding a district changes only the hub's files.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { replacePrivateFilesSync } from '../../../cabinet/host/durable-file.ts';
import { withWriteErrors } from '../../../runtime/files/district-writer.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { assertReplaceable, type ForceOption } from '../../../runtime/files/protected-files.ts';
import { readLogin } from '../client/credentials.ts';
import { CENTRE, OPERATOR } from './city-members.ts';
import {
  buildCentreEnvironment,
  buildGatewayEnvironment,
  buildHubConfig,
  buildLeafConfig,
  type CityPlan,
} from './server-config.ts';

const PASSWORD_BYTES = 24;

export interface WrittenConfig {
  readonly files: readonly string[];
  /** The folders of districts that an earlier run wrote, and that the hub no longer accepts. */
  readonly removed: readonly string[];
}

const loadPassword = (file: string, user: string): string => {
  if (!existsSync(file)) return randomBytes(PASSWORD_BYTES).toString('hex');
  const login = readLogin(file);
  if (login.user === user && !/\p{Cc}/u.test(login.password)) return login.password;
  throw new OperatorError(
    `${file} must contain ${user}:PASSWORD; correct it, or delete it to generate a new password`,
  );
};

/** Replaces a file atomically with one that only its owner can read. */
const writePrivateFile = (file: string, text: string): void =>
  withWriteErrors(file, () => {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    replacePrivateFilesSync([{ file, text }]);
  });

/** Throws `OperatorError` before it writes anything if a stored password is unusable, or a file would be lost. */
export const writeCityConfig = (
  plan: CityPlan,
  directory: string,
  options: ForceOption,
): WrittenConfig => {
  const ids = plan.members.map(({ id }) => id);
  const passwordFile = (user: string) => join('passwords', `${user}.creds`);
  const passwords = new Map(
    [CENTRE, OPERATOR, ...ids].map((user) => [
      user,
      loadPassword(join(directory, passwordFile(user)), user),
    ]),
  );
  const passwordOf = (user: string) => passwords.get(user) ?? '';
  const formatLogin = (user: string) => `${user}:${passwordOf(user)}\n`;
  const logins = [...passwords.keys()].map(
    (user) => [passwordFile(user), formatLogin(user)] as const,
  );
  const configurations: [path: string, text: string][] = [
    ['centre/nats-server.conf', buildHubConfig(plan, passwordOf)],
    ['centre/centre.env', buildCentreEnvironment(plan)],
    ['centre/centre.creds', formatLogin(CENTRE)],
    ...plan.members.flatMap((member): [string, string][] => [
      [`districts/${member.id}/nats-server.conf`, buildLeafConfig(plan, member, passwordOf)],
      [`districts/${member.id}/city.env`, buildGatewayEnvironment(plan, member)],
    ]),
  ];
  assertReplaceable(
    configurations.map(([path, text]) => [join(directory, path), text]),
    options,
  );
  const contents = [...logins, ...configurations];
  for (const [path, text] of contents) writePrivateFile(join(directory, path), text);
  return {
    files: contents.map(([path]) => join(directory, path)),
    removed: readdirSync(join(directory, 'districts'))
      .filter((name) => !ids.includes(name))
      .map((name) => join(directory, 'districts', name)),
  };
};
