/** Tests how the web UI shows a violated invariant, and the messages that led to it. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { createViolationLine } from '../../../simulation/checks/violation-line.ts';
import { parseJournal } from '../../../visualizer/sources/file-source.ts';
import { findSeriousViolations } from './axe.ts';
import { BrowserFixture, open } from './chromium.ts';

const fixture = new BrowserFixture();

test('a journal with a violation has a banner, marks the nodes, and replays the steps in Messages', async () => {
  const file = new URL('../replay/journals/early-response.jsonl.gz', import.meta.url);
  const journal = gunzipSync(readFileSync(file)).toString();
  const t = Math.max(...(parseJournal(journal, '').lines ?? []).map((line) => line.t));
  const message = 'is the leader of term 2, but so was n3';
  const line = createViolationLine({
    invariant: 'one leader a term',
    t,
    node: 'n2',
    peer: 'n3',
    message,
  });
  const { page, errors } = await open(fixture.browser, `${fixture.url}?t=0#view=cluster`);
  const buffer = Buffer.from(`${journal}${JSON.stringify(line)}\n`);
  await page
    .locator('input[type=file]')
    .first()
    .setInputFiles({ name: 'j.jsonl', mimeType: 'text/plain', buffer });
  await page.getByRole('alert').getByText(`is violated: n2 ${message}.`).waitFor();
  await page.getByRole('button', { name: 'Replay the steps that led here' }).click();
  await page.getByRole('button', { name: 'Violation', exact: true }).click();
  const marked = page.locator('[data-violating=true] b');
  await marked.first().waitFor();
  expect((await marked.allInnerTexts()).join()).toMatch(/^\W*n2,\W*n3$/);
  expect(await findSeriousViolations(page)).toEqual([]);

  await page.getByRole('tab', { name: 'Messages' }).click();
  const vote = page.locator('.message-label', { hasText: 'vote: vote granted, term 2' });
  await vote.waitFor();
  await page.getByRole('button', { name: 'Before' }).click();
  await vote.waitFor({ state: 'detached' });
  expect(errors).toEqual([]);
});
