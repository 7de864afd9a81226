/**
 * Connects an operator command to a district, either directly or, with `--nats`, through the
 * district's NATS gateway. The NATS client is loaded only with `--nats`.
 */

import { userInfo } from 'node:os';
import { InvalidArgumentError, Option } from 'commander';
import type { NatsOptions } from '../../gateways/city/client/connection.ts';
import { AUDIT_REASON_CHARS_MAX } from '../../protocol/cluster/audit.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { completeObstacle, formatObstacle } from '../../protocol/district/status/obstacle.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import type { Dispatch, OperatorCommand } from '../../runtime/district/operator/command-runner.ts';
import {
  connectDirectly,
  DistrictSession,
  type SessionOptions,
} from '../../runtime/district/operator/district-session.ts';
import type { JoinOptions } from '../../runtime/district/operator/observer.ts';
import { isStartUpWait } from '../../runtime/district/operator/obstacles.ts';
import { OperatorError, UnknownOutcomeError } from '../../runtime/files/operator-error.ts';
import { readInvocation } from './invocation.ts';
import {
  type CommandTexts,
  type Completion,
  type OutputOptions,
  runOperatorCommand,
  warn,
} from './operator-command.ts';

/** Creates `--by`, for commands that appear in the district's history. */
export const byOption = (): Option =>
  new Option('--by <name>', 'name to record in the history (default: your login name)');

const parseReason = (text: string): string => {
  if (text.length <= AUDIT_REASON_CHARS_MAX) return text;
  throw new InvalidArgumentError(`It must have at most ${AUDIT_REASON_CHARS_MAX} characters.`);
};

/** Creates `--reason`, for the same commands. */
export const reasonOption = (): Option =>
  new Option('--reason <text>', 'reason to record in the history').argParser(parseReason);

export const auditOptions = (): Option[] => [byOption(), reasonOption()];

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

export interface CommandOptions
  extends JoinOptions,
    Partial<NatsOptions>,
    OutputOptions,
    Pick<SessionOptions, 'needs'> {
  readonly by?: string;
}

export interface DistrictCommand<R> extends CommandTexts<R> {
  readonly prepare: OperatorCommand<DistrictSession, R>['prepare'];
  /** The intersections that the command is about. If it is refused, their obstacles are named. */
  readonly about?: readonly string[];
}

/** Runs a command in the district, as `runOperatorCommand` does. */
export const runInDistrict = <R>(
  district: District,
  { by: user = findUserName(), ...options }: CommandOptions,
  { prepare, about = [], ...texts }: DistrictCommand<R>,
): Promise<Completion<R>> => {
  const { nats, needs } = options;
  const connect: OperatorCommand<DistrictSession, R>['connect'] = async (use) => {
    if (nats === undefined) return connectDirectly(district, { ...options, user })(use);
    const { withRemote } = await import('../../gateways/city/client/remote-access.ts');
    return withRemote(district, { ...options, user, nats }, (client) =>
      DistrictSession.use(client, { district, needs }, use),
    );
  };
  const prepareAndExplain = async (session: DistrictSession): Promise<Dispatch<R>> => {
    const explain = async (error: unknown): Promise<never> => {
      if (error instanceof OperatorError && !(error instanceof UnknownOutcomeError))
        await warnOfObstacles(session, about, readInvocation(texts.file, options, district));
      throw error;
    };
    const dispatch = await Promise.resolve(session).then(prepare).catch(explain);
    const { send } = dispatch;
    // A copy would evaluate the dispatch's getters now.
    return Object.assign(dispatch, send && { send: () => send().catch(explain) });
  };
  return runOperatorCommand({ connect, prepare: prepareAndExplain }, options, {
    ...texts,
    district,
  });
};

/** Short enough that the obstacle of a node that does not register is still named promptly. */
const REGISTRATION_WAIT_MS = 4_000;

/** Waits for the intersections of some calls, because a new district has a leader before it has them. */
export const awaitRegistration = async (
  session: DistrictSession,
  calls: readonly { readonly intersection: string }[],
): Promise<void> => {
  const ids = calls
    .map((call) => call.intersection)
    .filter((id) => session.intersections().has(id));
  const listMissing = () =>
    ids.filter((id) => !session.state().members.some((one) => one.intersection?.id === id));
  if (await session.waitUntil(() => listMissing().length === 0, REGISTRATION_WAIT_MS)) return;
  throw new OperatorError(
    `no node has registered ${listMissing().join(', ')} with the district, so nothing was sent`,
  );
};

/** A refusal can only call a node that waits at start-up unknown or absent, so those are named too. */
const warnOfObstacles = async (
  session: DistrictSession,
  about: readonly string[],
  invocation: Invocation,
) => {
  const obstacles = await session.surveyObstacles(about, { ignores: ['startUp'] });
  const others = [...session.intersections().keys()].filter((id) => !about.includes(id));
  const waits = others.flatMap((id) => session.findObstacle(id) ?? []).filter(isStartUpWait);
  for (const obstacle of [...obstacles, ...waits])
    warn(formatObstacle(completeObstacle(obstacle, invocation)));
};

/** Runs a command that only reads, which needs no leader. Says so if the answer may be old. */
export const readDistrictState = async <R>(
  district: District,
  { file, ...options }: CommandOptions & Pick<CommandTexts<R>, 'file'>,
  read: (session: DistrictSession) => R | Promise<R>,
): Promise<Completion<R>> => {
  let stateOf: string | undefined;
  const { result, finish } = await runInDistrict(
    district,
    { ...options, onlyWatches: true, needs: 'state' },
    {
      file,
      prepare: async (session) => {
        const value = await read(session);
        stateOf = await session.findStaleSource();
        return { result: () => value };
      },
    },
  );
  if (stateOf === undefined) return { result, finish };
  const note = `This is the state of ${stateOf}, which has no leader, so it may be old.`;
  const isData = options.json || options.csv;
  if (isData) warn(note);
  return {
    result,
    finish: (exitCode, document, text) =>
      finish(
        exitCode,
        { ...document, mayBeOld: true, stateOf },
        isData ? text : `${note}\n${text}`,
      ),
  };
};
