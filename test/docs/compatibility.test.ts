/** Checks that the page on compatibility names the previous release and the features that exist. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PROTOCOL_VERSION } from '../../protocol/cluster/codec.ts';
import { REQUIRED_FEATURES } from '../../protocol/cluster/required-features.ts';
import { CABINET_FEATURES } from '../../protocol/district/log/command-definition.ts';
import { PREVIOUS_RELEASE } from '../../tools/releases/previous-release.ts';
import { ROOT } from '../source-text.ts';

const readPage = (name: string) => readFileSync(join(ROOT, 'docs/reference', name), 'utf8');

test('the page names the previous release, the protocol version, and every feature that depends on the cabinet', () => {
  const page = readPage('compatibility.md');
  expect(page).toContain(PREVIOUS_RELEASE.version);
  expect(page).toContain(`supports only protocol version ${PROTOCOL_VERSION}.`);
  for (const feature of Object.keys(CABINET_FEATURES)) expect(page).toContain(`\`${feature}\``);
});

test('the protocol page lists the required features', () => {
  const [, list = ''] = /## Features\n.*?```json(.*?)```/s.exec(readPage('protocol.md')) ?? [];
  expect(JSON.parse(list)).toEqual(REQUIRED_FEATURES);
});
