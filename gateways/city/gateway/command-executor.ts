/**
 * Proposes the authorised commands of remote operators, with their audit data. A client repeats a
 * command whose response was lost, so a command that is already committed is answered from memory.
 */
import type { Audit } from '../../../protocol/cluster/audit.ts';
import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { DistrictClient } from '../../../runtime/district/operator/district-client.ts';
import {
  OperatorError,
  RefusalError,
  UnknownOutcomeError,
} from '../../../runtime/files/operator-error.ts';
import type { RemoteCommand } from '../order-authoriser.ts';
import type { GatewayResponses } from '../queries.ts';

/** Number of committed commands that are remembered. Clients retry for less than a minute. */
const COMMITTED_MAX = 10_000;

export type CommandReply =
  GatewayResponses['order'] | { refusal: string; code?: string; isUnknown?: true };

export class CommandExecutor {
  readonly #committed = new Map<string, { index: number; term: number }>();

  /** Handles each event that the gateway receives as an observer of the cluster. */
  record(event: BusEvent): void {
    if (event.type !== 'replica.committed') return;
    const { index, term, command } = event;
    const requestId = requestIdOf(command);
    if (requestId === undefined) return;
    this.#committed.set(requestId, { index, term });
    const [oldest = ''] = this.#committed.keys();
    if (this.#committed.size > COMMITTED_MAX) this.#committed.delete(oldest);
  }

  async execute(
    command: RemoteCommand,
    by: Audit,
    client: Pick<DistrictClient, 'commit' | 'acknowledge'>,
  ): Promise<CommandReply> {
    try {
      if (command.kind === 'alarm.acknowledge') {
        client.acknowledge(command.about, command.by, command.alarm);
        return {};
      }
      const audited = { ...command, by };
      const { index, term } =
        this.#committed.get(requestIdOf(command) ?? '') ?? (await client.commit(audited));
      return { index, term };
    } catch (error) {
      if (!(error instanceof OperatorError)) throw error;
      const isUnknown = error instanceof UnknownOutcomeError;
      const code = error instanceof RefusalError ? error.code : undefined;
      return {
        refusal: error.message,
        ...(code !== undefined && { code }),
        ...(isUnknown && { isUnknown }),
      };
    }
  }
}
