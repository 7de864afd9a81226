/** Tests the list of rejected messages that is shown to an operator when no district is found. */
import { expect, test } from 'vitest';
import { RejectionReasons } from '../../../runtime/district/operator/district-reports.ts';

const refused = (code: string, reason: string) =>
  ({ type: 'wire.refused', code, reason, peer: '10.0.0.1' }) as const;

test('each reason is listed once, regardless of how often it occurred', () => {
  const refusals = new RejectionReasons();
  refusals.record(refused('forged', 'invalid MAC'));
  refusals.record(refused('not JSON', 'not JSON'));
  refusals.record(refused('forged', 'invalid MAC (and 14 similar since the last report)'));
  expect(refusals.text).toBe(
    '; rejected a message from 10.0.0.1: invalid MAC; rejected a message from 10.0.0.1: not JSON',
  );
});

test('at most five reasons are listed, and the text is empty if there are none', () => {
  const refusals = new RejectionReasons();
  expect(refusals.text).toBe('');
  for (let k = 0; k < 9; k += 1) refusals.record(refused(`${k}`, `reason ${k}`));
  expect(refusals.text.match(/; rejected a message from/g)).toHaveLength(5);
});

test('an unknown key results in advice on repairing a key file that missed a rotation', () => {
  const refusals = new RejectionReasons();
  refusals.record(refused('unknown key', 'any wording'));
  expect(refusals.text).toBe('');
  expect(refusals.remedy).toMatch(
    /^A district was found, but it uses different keys: .* greenwave key repair\.$/,
  );
});
