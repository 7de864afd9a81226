/** An operator who found no district learns which messages were rejected meanwhile, and why. */
import { expect, test } from 'vitest';
import { RejectionReasons } from '../../../runtime/operator/observer.ts';

const refused = (code: string, reason: string) =>
  ({ type: 'wire.refused', code, reason, peer: '10.0.0.1' }) as const;

test('each reason is listed once, however often it occurred', () => {
  const refusals = new RejectionReasons();
  refusals.record(refused('forged', 'it is forged'));
  refusals.record(refused('not JSON', 'not JSON'));
  refusals.record(refused('forged', 'it is forged (and 14 more like it since)'));
  expect(refusals.text).toBe('; of 10.0.0.1: it is forged; of 10.0.0.1: not JSON');
});

test('five reasons are listed at most, and the text is empty if there are none', () => {
  const refusals = new RejectionReasons();
  expect(refusals.text).toBe('');
  for (let k = 0; k < 9; k += 1) refusals.record(refused(`${k}`, `reason ${k}`));
  expect(refusals.text.match(/; of/g)).toHaveLength(5);
});

test('an operator whose key file missed a rotation learns how to mend it', () => {
  const refusals = new RejectionReasons();
  refusals.record(refused('unknown key', 'any wording'));
  expect(refusals.text).toMatch(
    /^\nA district is here, but with other keys: .* greenwave key repair\.$/,
  );
});
