/** Tests that each kind of report recognises its earlier versions, and no other file. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createProgram } from '../../cli/program.ts';
import { isSvgDocument, renderSvgDocument } from '../../studies/diagrams/svg.ts';
import { html } from '../../studies/report/html.ts';
import { planPage, renderPage } from '../../studies/report/page.ts';
import { readCoverageFile } from '../../xstate-tools/test-generator/command/test-files.ts';
import { temporaryFolder } from '../cabinet/quick-district.ts';

const LOG = 'examples/event-log/main-street.csv';

const measure = async (...args: string[]) =>
  (await createProgram('measures')).parseAsync(['measures', ...args], { from: 'user' });

test('measures replaces neither its own log nor another one', async () => {
  const folder = temporaryFolder();
  const file = join(folder, 'timeline.csv');
  copyFileSync(LOG, file);
  await expect(measure(file, '-o', folder)).rejects.toThrow(`${file} is an input`);
  await expect(measure(LOG, '-o', folder)).rejects.toThrow('is not an earlier report');
  expect(readFileSync(file, 'utf8')).toBe(readFileSync(LOG, 'utf8'));
});

test.each(['--csv', '--json'])('measures %s replaces its earlier tables', async (format) => {
  const detectors = ['--detectors', 'examples/event-log/detectors.csv'];
  const args = [LOG, ...detectors, format, '-o', temporaryFolder()];
  await measure(...args);
  await expect(measure(...args, '--bin', '5')).resolves.toBeDefined();
});

test.each(['{"a":1}', '[1]'])('the JSON %s is not taken for a coverage file', (text) => {
  const file = join(temporaryFolder(), 'chart.json');
  writeFileSync(file, text);
  expect(() => readCoverageFile(file)).toThrow('is not a coverage file');
});

test('a page and a diagram are told from other HTML and SVG', () => {
  const texts = { title: 'A', kind: 'Study', byline: '', programs: '', subtitle: '' };
  const heads = [
    renderPage({ ...texts, body: html``, command: [] }),
    renderSvgDocument({ ...texts, width: 1, height: 1 }, []),
    '<!doctype html><title>Notes</title>',
    '<svg xmlns="http://www.w3.org/2000/svg"><rect/></svg>',
  ];
  expect(heads.map((head) => planPage('').isEarlierReport?.(head))).toEqual([
    true,
    false,
    false,
    false,
  ]);
  expect(heads.map(isSvgDocument)).toEqual([false, true, false, false]);
});
