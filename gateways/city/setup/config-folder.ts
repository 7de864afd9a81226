/**
 * Writes the configuration of a city into a directory, with one folder for each host. Passwords are
 * generated once and kept in `passwords`, so that adding a district changes only the hub's files.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { type ForceOption, writeOutputFiles } from '../../../runtime/files/output-file.ts';
import { readLogin } from '../client/credentials.ts';
import { CENTRE, OPERATOR } from './city-members.ts';
import {
  buildCentreEnvironment,
  buildGatewayEnvironment,
  buildGatewayLogin,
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
      [`districts/${member.id}/city.creds`, buildGatewayLogin(member, passwordOf)],
    ]),
  ];
  // A stored password may have comments, so its file is left as it is.
  const newLogins = logins.filter(([path]) => !existsSync(join(directory, path)));
  writeOutputFiles(
    [...newLogins, ...configurations].map(([path, contents]) => ({
      path: join(directory, path),
      contents,
      isPrivate: true,
    })),
    options,
  );
  return {
    files: [...logins, ...configurations].map(([path]) => join(directory, path)),
    removed: readdirSync(join(directory, 'districts'))
      .filter((name) => !ids.includes(name))
      .map((name) => join(directory, 'districts', name)),
  };
};
