/**
 * Proposes the authorised commands of remote operators, with their audit data. A client repeats a
 * command whose response was lost, so a command that is already committed is answered from memory.
 */
import type { Audit } from '../../../protocol/cluster/audit.ts';
import type { BusEvent } from '../../../protocol/cluster/event.ts';
import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import { OperatorError, UnknownOutcomeError } from '../../../runtime/files/operator-error.ts';
import { recordAcknowledgement } from '../../../runtime/operator/alarm-acknowledgement.ts';
import type { DistrictClient } from '../../../runtime/operator/district-client.ts';
import type { RemoteCommand } from '../order-authoriser.ts';
import type { GatewayResponses } from '../queries.ts';

/** Number of committed commands that are remembered. Clients retry for less than a minute. */
const COMMITTED_MAX = 10_000;
/** Number of acknowledgements that wait for a node's confirmation. */
const UNCONFIRMED_MAX = 100;

export type CommandReply = GatewayResponses['order'] | { refusal: string; isUnknown?: true };

export class CommandExecutor {
  readonly #committed = new Map<string, { index: number; term: number }>();
  /**
   * Clients of earlier releases do not record their acknowledgements, so the gateway does when a
   * node confirms one. The keys are the subject and the user.
   */
  readonly #unconfirmed = new Map<string, () => void>();

  /** Handles each event that the gateway receives as an observer of the cluster. */
  record(event: BusEvent): void {
    if (event.type === 'replica.committed') {
      const { index, term, command } = event;
      const requestId = requestIdOf(command);
      if (requestId !== undefined)
        remember(this.#committed, [requestId, { index, term }], COMMITTED_MAX);
    } else if (event.type === 'node.alarms') {
      for (const { about = event.from, by } of event.alarms) {
        const key = JSON.stringify([about, by]);
        this.#unconfirmed.get(key)?.();
        this.#unconfirmed.delete(key);
      }
    }
  }

  async execute(command: RemoteCommand, by: Audit, client: DistrictClient): Promise<CommandReply> {
    try {
      if (command.kind === 'alarm.acknowledge') {
        const { about, alarm, isRecorded } = command;
        client.acknowledge(about, command.by, alarm);
        const key = JSON.stringify([about, command.by]);
        const record = () => void recordAcknowledgement(client, about, by);
        if (!isRecorded) remember(this.#unconfirmed, [key, record], UNCONFIRMED_MAX);
        return {};
      }
      const audited = { ...command, by };
      const { index, term } =
        this.#committed.get(requestIdOf(command) ?? '') ?? (await client.commit(audited));
      return { index, term };
    } catch (error) {
      if (!(error instanceof OperatorError)) throw error;
      const isUnknown = error instanceof UnknownOutcomeError;
      return { refusal: error.message, ...(isUnknown && { isUnknown }) };
    }
  }
}

/** Adds an entry to a map, and removes the oldest if the map exceeds its limit. */
const remember = <V>(map: Map<string, V>, [key, value]: [string, V], sizeMax: number): void => {
  map.set(key, value);
  const [oldest = ''] = map.keys();
  if (map.size > sizeMax) map.delete(oldest);
};
