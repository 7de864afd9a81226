/** What `order` and `preempt` print when they meet an earlier order or call. */
import { expect, test } from 'vitest';
import { formatOrderCommit } from '../../../cli/output/order-text.ts';
import { formatCallCommit } from '../../../cli/output/preemption-text.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';

const commit = { intersection: 'x1', index: 7, commitMs: 12 };

test.for([
  [undefined, 'returns afterwards'],
  [90_000, 'returns afterwards'],
  [30_000, 'expires in the meantime'],
] as const)('under an order until 60 s, a suspended one until %s ms %s', ([untilMs, text]) => {
  const dark = { intersection: 'x1', order: 'dark', ...(untilMs && { untilMs }) } as const;
  const effect = { outcome: 'pending', knownMs: null, lampsMs: null } as const;
  const flash = { order: 'flash', untilMs: 60_000, suspended: [dark] } as const;
  const district = readDistrict(shippedDistrict);
  expect(formatOrderCommit([{ ...commit, ...effect, ...flash }], district)).toContain(text);
});

test('the delay of a renewed call is only an upper bound', () => {
  const leg = { id: 'x1/EW', group: 'EW', arrivalS: 40, afterS: 28, forS: 60 };
  const effect = { takenMs: null, greenMs: null, isCleared: false, waitedFor: [], nodes: [] };
  const call = { ...commit, ...leg, ...effect };
  expect(formatCallCommit(call)).toMatch(/starts after 28 s$/);
  expect(formatCallCommit({ ...call, isRenewal: true })).toContain('after 28 s at the latest');
});
