/**
 * Connects an operator command to a district, either directly or, with `--nats`, through the
 * district's NATS gateway. The NATS client is loaded only with `--nats`.
 */

import { userInfo } from 'node:os';
import { Option } from 'commander';
import type { NatsOptions } from '../../integrations/nats/client/connection.ts';
import { intersectionOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { DistrictClient } from '../../runtime/operator/district-client.ts';
import { type JoinOptions, withObserver } from '../../runtime/operator/observer.ts';
import { WaitingNodes } from '../../runtime/operator/waiting-nodes.ts';

export type DistrictConnectionOptions = JoinOptions & Partial<NatsOptions>;

/** Creates `--by`, for commands that appear in the district's history. */
export const byOption = (): Option =>
  new Option('--by <name>', 'name to record in the history (default: your login name)');

/** Returns the name of the user who runs the command, including one who runs it through `sudo`. */
export const findUserName = (): string => {
  const { SUDO_USER, LOGNAME, USER } = process.env;
  try {
    return SUDO_USER || LOGNAME || USER || userInfo().username;
  } catch {
    // In a container, the user id may have no entry in the user database.
    return `uid ${process.getuid?.()}`;
  }
};

interface CommandOptions extends DistrictConnectionOptions {
  readonly by?: string;
  /** True if the command's result names the waiting nodes that matter to it. */
  readonly reportsWaits?: boolean;
}

/**
 * Connects to the district, runs `callback`, and disconnects even if `callback` throws. Then warns of
 * each node that waits at start-up, because a result or an error can only call it absent or silent.
 */
export const withDistrict = async <T>(
  district: District,
  { reportsWaits = false, ...options }: CommandOptions,
  callback: (client: DistrictClient) => Promise<T>,
): Promise<T> => {
  const waiting = new WaitingNodes();
  const onEvent: CommandOptions['onEvent'] = (event) => {
    waiting.record(event);
    options.onEvent?.(event);
  };
  const warnOfWaits = () => {
    for (const text of waiting.describe((node) => intersectionOf(district, node)?.id))
      process.stderr.write(`greenwave: ${text}\n`);
  };
  try {
    const result = await connect(district, { ...options, onEvent }, callback);
    if (!reportsWaits) warnOfWaits();
    return result;
  } catch (error) {
    warnOfWaits();
    throw error;
  }
};

const connect = async <T>(
  district: District,
  { by: user = findUserName(), ...rest }: CommandOptions,
  callback: (client: DistrictClient) => Promise<T>,
): Promise<T> => {
  const options = { ...rest, user };
  const { nats } = options;
  if (nats === undefined) return withObserver(district, options, callback);
  const { withRemote } = await import('../../integrations/nats/client/remote-access.ts');
  return withRemote(district, { ...options, nats }, callback);
};
