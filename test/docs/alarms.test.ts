/**
 * Checks that `docs/reference/alarms.md` documents every error and warning message of nodes, lamp
 * drivers and `greenwave status`, and that it quotes no message that the source lacks.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  AUTHENTICATION_FAULT_TEXTS,
  UNEXPECTED_MAC_TEXT,
} from '../../protocol/cluster/message-authentication.ts';
import { INSECURE_WARNING } from '../../runtime/keys/keyring.ts';
import { ROOT, readFolder, readSource } from '../source-text.ts';
import { loggedMessages } from './logged-messages.ts';
import { stringLiteralsIn } from './string-literals.ts';

const page = readFileSync(join(ROOT, 'docs/reference/alarms.md'), 'utf8');
const listQuotes = (text: string): string[] =>
  [...text.matchAll(/`([^`]+)`/g)].map(([, quote = '']) => quote.replace(/\s+/g, ' '));

/**
 * The texts of these files are only the details of an alarm or of another message. An operator
 * looks up that alarm or message, so the page need not quote them.
 */
const FILES_OF_DETAILS = [
  // The reasons of alarms
  'machines/cluster/alarms/',
  'machines/district/alarms/',
  'machines/cluster/consensus/lost-entries.ts',
  'machines/cluster/consensus/progress.ts',
  'machines/district/merge/transfer/incoming-transfer.ts',
  'machines/signals/coordination/schedule-watcher.ts',
  'runtime/cluster-member/member-faults.ts',
  'runtime/district/host/time-zone-rules.ts',
  // The reasons of "its district file cannot be used"
  'runtime/files/json-text.ts',
  // The reasons of `cluster.notSent`
  'runtime/cluster-member/member-exchange.ts',
  // The reasons of "… was rejected"
  'runtime/replicated-actor/actor-system.ts',
  'runtime/replicated-actor/legacy-format.ts',
  // The reasons of an undo, and of "entry … cannot be undone"
  'runtime/district/history/',
  // The reasons of "lost the leader"
  'machines/cluster/consensus/election-setup.ts',
  // The reasons of "rejected by the lamp driver"
  'cabinet/connected-client.ts',
  'cabinet/rules/',
];

const FOLDERS_OF_MESSAGES = [
  'actors',
  'cabinet',
  'cli',
  'gateways',
  'machines',
  'platform',
  'protocol',
  'runtime',
  'transport',
];

/** Returns what a message reports, without the details in parentheses and the remedy that follow. */
const findObservation = (message: string): string =>
  message
    .split(/[;.] | \(/)
    .map((clause) => clause.replace(/^\W+|\W+$/g, ''))
    .find((clause) => clause !== '') ?? '';

describe('error and warning messages', () => {
  const quotes = listQuotes(page);
  const observations = loggedMessages
    .filter(({ path }) => !FILES_OF_DETAILS.some((start) => path.startsWith(start)))
    .map(({ path, text }) => ({ path, text: findObservation(text) }));

  test('are extracted from the source code', () => {
    expect(observations.length).toBeGreaterThan(100);
    expect(observations.map(({ text }) => text)).toEqual(
      expect.arrayContaining(['fail-safe', 'the store … is corrupt', 'discarded all sequences']),
    );
  });

  test.each(FILES_OF_DETAILS)('still come from %s', (start) => {
    expect(loggedMessages.some(({ path }) => path.startsWith(start))).toBe(true);
  });

  test.each(observations)('the page quotes $text ($path)', ({ text }) => {
    expect(quotes.some((quote) => quote.includes(text))).toBe(true);
  });

  test('the page quotes the warning about running without keys', () => {
    expect(quotes).toContain(INSECURE_WARNING);
  });

  test('every message in a table of the page occurs in the source', () => {
    const source = FOLDERS_OF_MESSAGES.flatMap(readFolder)
      .map(({ code }) => code.replace(/['`] \+\s+['`]/g, ''))
      .join('\n');
    const firstCells = page.match(/^\| `[^|]+/gm) ?? [];
    const phrases = firstCells.flatMap(listQuotes).flatMap((quote) => quote.split(/…|: /));
    expect(phrases.length).toBeGreaterThan(200);
    expect(phrases.filter((phrase) => !source.includes(phrase.trim()))).toEqual([]);
  });
});

describe('rejected network messages', () => {
  const readUnionMembers = (path: string, namePattern: string) => {
    const { code } = readSource(path, '');
    const [, union = ''] = new RegExp(`type ${namePattern} =([^;]+);`).exec(code) ?? [];
    return stringLiteralsIn(union);
  };
  const codes = [
    ...readUnionMembers('actors/wire/rejection-log.ts', 'RejectionReason'),
    ...readUnionMembers('protocol/cluster/codec.ts', '(?:Decode)?Fault'),
  ];
  const section = page.split('## Rejected messages')[1]?.split('\n## ')[0] ?? '';

  test('the rejection codes are extracted from the source code', () => {
    expect(codes.length).toBeGreaterThan(14);
  });

  test.each(codes)('docs/reference/alarms.md lists the rejection code %s', (code) => {
    expect(section).toContain(`\`${code}\``);
  });

  test.each([...Object.values(AUTHENTICATION_FAULT_TEXTS), UNEXPECTED_MAC_TEXT])(
    'docs/reference/alarms.md quotes the authentication error "%s"',
    (text) => {
      expect(section).toContain(`\`${text}\``);
    },
  );
});
