/** A conditional order is sent again if the leader refuses it because the orders have changed. */
import { expect, test } from 'vitest';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { commitOrder } from '../../../runtime/district/operator/conditional-order.ts';
import type { DistrictClient } from '../../../runtime/district/operator/district-client.ts';
import { DistrictReports } from '../../../runtime/district/operator/district-reports.ts';
import { DistrictSession } from '../../../runtime/district/operator/district-session.ts';
import { rejectionError } from '../../../runtime/district/operator/observer.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';

test.each([
  ['ordersChanged', 'any other wording', true],
  [undefined, 'any other wording', false],
  ['another', 'ordersChanged: a quotation', false],
])('a refusal with the code %s and the text "%s" is retried: %s', async (code, text, isRetried) => {
  const district = createDistrict(1);
  const members = district.intersections.map((intersection) => ({
    node: 'n1',
    store: 's',
    intersection,
    links: [],
  }));
  let state: State = { voters: members, members };
  const order = { kind: 'order.give', intersection: 'x1' } as const;
  const sent: Command[] = [];
  const commit = async (command: Command) => {
    if (sent.push(command) > 1) return { index: 2, term: 1, ms: 0 };
    state = apply(state, { ...order, order: 'dark', by: { user: 'crew' } });
    throw rejectionError([text], code);
  };
  const author = () => ({ user: 'ann' });
  const client = { reports: new DistrictReports(), commit, author, state: () => state };
  const session = new DistrictSession(client as unknown as DistrictClient, { district });

  const outcome = commitOrder(session, { ...order, order: 'flash', untilMs: 60_000 });
  if (isRetried) await expect(outcome).resolves.toMatchObject({ index: 2, suspends: true });
  else await expect(outcome).rejects.toThrow(text);
  expect(sent).toHaveLength(isRetried ? 2 : 1);
});
