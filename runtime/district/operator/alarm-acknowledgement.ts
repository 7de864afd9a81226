/**
 * Acknowledges an active alarm, and collects confirmations from the nodes on which it is active. That
 * needs no leader. Only the record in the history does.
 */
import type { Audit } from '../../../protocol/cluster/audit.ts';
import { buildAcknowledgementRecord } from '../../../protocol/district/log/preempt-clear.ts';
import { UnknownOutcomeError } from '../../files/operator-error.ts';
import type { Dispatch } from './command-runner.ts';
import type { DistrictClient } from './district-client.ts';
import type { DistrictSession } from './district-session.ts';
import { withObstacleSurvey } from './obstacle-survey.ts';

/** The acknowledgement is a datagram and may be lost, so it is repeated. */
const RETRY_MS = 500;
const ATTEMPTS_MAX = 6;
/** After that, the link is slow, and frequent repetitions would only delay the confirmation. */
const LATE_RETRY_MS = 3_000;
const LATE_ATTEMPTS_MAX = 10;

export interface Acknowledgement {
  readonly alarms: readonly { readonly alarm: string; readonly nodes: readonly string[] }[];
  readonly isRecorded: boolean;
  /** The nodes that have responded, if they have no leader. */
  readonly leaderless: readonly string[];
}

/**
 * Records an acknowledgement in the district's history. Resolves to false if that fails, which does
 * not affect the acknowledgement itself.
 */
const recordAcknowledgement = (
  client: DistrictClient,
  about: string,
  by: Audit,
): Promise<boolean> =>
  client.commit(buildAcknowledgementRecord(about, by)).then(
    () => true,
    () => false,
  );

/** Acknowledges the alarms about an intersection, a sensor or a node, in the name of `user`. */
export const acknowledgeAlarms = (
  session: DistrictSession,
  about: string,
  user: string,
): Dispatch<Acknowledgement> => {
  const { client, reports } = session;
  const listConfirmed = (): Acknowledgement['alarms'] => {
    const confirmed = [...reports.byNode].flatMap(([node, { alarms }]) =>
      alarms.flatMap((one) =>
        (one.about ?? node) === about && one.by === user ? { alarm: one.alarm, node } : [],
      ),
    );
    return [...new Set(confirmed.map(({ alarm }) => alarm))].map((alarm) => ({
      alarm,
      nodes: confirmed.flatMap((one) => (one.alarm === alarm ? one.node : [])).sort(),
    }));
  };
  const isActive = () =>
    [...reports.byNode].some(([node, { alarms }]) =>
      alarms.some((one) => (one.about ?? node) === about),
    );
  const isUndecided = () =>
    listConfirmed().length === 0 &&
    (isActive() || session.awaitsReport(session.state().members.map(({ node }) => node)));
  let [isRecorded, hasLeader] = [false, true];
  const dispatch = {
    send: async () => {
      for (let k = 0; k < ATTEMPTS_MAX && (k === 0 || listConfirmed().length === 0); k += 1) {
        client.acknowledge(about, user);
        await session.waitUntil(() => false, RETRY_MS);
      }
      for (let k = 0; k < LATE_ATTEMPTS_MAX && isUndecided(); k += 1) {
        client.acknowledge(about, user);
        await session.waitUntil(() => !isUndecided(), LATE_RETRY_MS);
      }
      if (listConfirmed().length === 0 && isActive())
        throw new UnknownOutcomeError(
          `an alarm about ${about} is active, but no node has confirmed the acknowledgement. Check it with greenwave status`,
        );
      hasLeader = client.leader() !== null && session.findObstacle() === undefined;
      if (hasLeader && listConfirmed().length > 0)
        isRecorded = await recordAcknowledgement(client, about, { user });
    },
    result: () => ({
      alarms: listConfirmed(),
      isRecorded,
      leaderless: hasLeader ? [] : [...reports.byNode.keys()],
    }),
  };
  const intersections = session.intersections().has(about) ? [about] : [];
  return withObstacleSurvey(session, dispatch, { intersections });
};
