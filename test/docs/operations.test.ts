/**
 * Checks that `docs/reference/alarms.md` documents every error and warning message of nodes, lamp
 * drivers and `greenwave status`. Also checks that the commands, ports and systemd settings in
 * `docs/operate/installation.md` match the code. The messages are extracted from the source code. A
 * registry of numbered alarms would need manual maintenance, and a number means nothing to a
 * technician on site.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { PROTOCOL_VERSION } from '../../protocol/cluster/codec.ts';
import {
  AUTHENTICATION_FAULT_TEXTS,
  UNEXPECTED_MAC_TEXT,
} from '../../protocol/cluster/message-authentication.ts';
import { discoveryDefault } from '../../protocol/district/timing.ts';
import { INSECURE_WARNING } from '../../runtime/keys/keyring.ts';
import { commands } from '../cli/all-commands.ts';
import { ROOT, readFolder, type Source } from '../source-text.ts';
import { argumentsAt, stringLiteralsIn } from './string-literals.ts';

const operationsPage = readFileSync(join(ROOT, 'docs/operate/installation.md'), 'utf8');
const networksPage = readFileSync(join(ROOT, 'docs/operate/networks.md'), 'utf8');
const alarmsPage = readFileSync(join(ROOT, 'docs/reference/alarms.md'), 'utf8');
const taskPages = ['monitoring', 'overrides', 'intersections'].map((name) =>
  readFileSync(join(ROOT, `docs/operate/${name}.md`), 'utf8'),
);
const units = ['lamps', 'node'].map((name) =>
  readFileSync(join(ROOT, `systemd/greenwave-${name}@.service`), 'utf8'),
);
const unwrappedAlarmsPage = alarmsPage.replace(/\s+/g, ' ');

/** CLI files whose messages must also be documented in `docs/reference/alarms.md`. */
const INCLUDED_CLI_FILES = [
  'cli/output/journal-text.ts',
  'cli/commands/status.ts',
  'cli/output/status-text.ts',
];
/** Directories whose messages come from CLI commands, not from nodes or lamp drivers. */
const EXCLUDED_DIRECTORIES = ['runtime/operator/', 'runtime/http/'];
const sources = [
  ...['actors', 'machines', 'transport', 'cabinet', 'runtime']
    .flatMap(readFolder)
    .filter(({ path }) => !EXCLUDED_DIRECTORIES.some((directory) => path.startsWith(directory))),
  ...readFolder('cli').filter(({ path }) => INCLUDED_CLI_FILES.includes(path)),
];

/** Names of the functions and methods whose arguments are error or warning messages. */
const REPORTING_FUNCTIONS = [
  'discardSequences',
  'disconnect',
  'end',
  'enterLatch',
  'fail',
  'log',
  'logError',
  'markLost',
  'onError',
  'onFatalError',
  'onRejected',
  'onStatusChange',
  'pc\\.red',
  'pc\\.yellow',
  'refuse',
  'refused',
  'report',
  'reportError',
  'reportLoss',
  'reportOnce',
  'safeReport',
  'troubled',
];
const REPORTING_CALL = new RegExp(`\\b(?:${REPORTING_FUNCTIONS.join('|')})\\(`, 'g');
/**
 * Matches the code that introduces an error reason: an assignment, a property or a `return` of a
 * string literal.
 */
const REASON_START =
  /(?<!['.])\b(?:(?:reason|refused)(?::| =)|detail = \(\) =>)(?=\s)|\breturn(?= [`'])/g;
/** Files in which every returned string literal is an error reason that must be documented. */
const FILES_RETURNING_REASONS =
  /^(cabinet\/(driver|rules\/(check-sequence|command-fence)|connected-client|inputs)|machines\/cluster\/membership\/suspicion)\.ts$/;

const extractMessages = ({ path, code }: Source): string[] => {
  const callArguments = [...code.matchAll(REPORTING_CALL)].map(({ index, 0: { length } }) =>
    argumentsAt(code, index + length),
  );
  const reasons = [...code.matchAll(REASON_START)]
    .filter(([match]) => match !== 'return' || FILES_RETURNING_REASONS.test(path))
    .map(({ index, 0: { length } }) => code.slice(index + length).split(/[;,{]\n/)[0] ?? '');
  const texts = [...callArguments, ...reasons].flatMap(stringLiteralsIn);
  // A string without a space is a key or a name, not a message.
  return [...new Set(texts.filter((text) => /\S \S/.test(text)))];
};

const messages = sources.flatMap((source) =>
  extractMessages(source).map((text) => ({ path: source.path, text })),
);

describe('error and warning messages', () => {
  test('are extracted from the source code', () => {
    expect(messages.length).toBeGreaterThan(100);
    for (const part of ['fail-safe: …', 'latched to flashing: …; …', 'failed (…); retrying']) {
      expect(
        messages.some(({ text }) => text.includes(part)),
        part,
      ).toBe(true);
    }
  });

  test.each(messages)('docs/reference/alarms.md quotes $text ($path)', ({ text }) => {
    expect(unwrappedAlarmsPage).toContain(text.trim().replace(/\s+/g, ' '));
  });

  test('docs/reference/alarms.md quotes the warning about running without keys', () => {
    expect(unwrappedAlarmsPage).toContain(INSECURE_WARNING);
  });
});

describe('rejected network messages', () => {
  const readUnionMembers = (path: string, namePattern: string) => {
    const { code = '' } = sources.find((source) => source.path === path) ?? {
      code: readFileSync(join(ROOT, path), 'utf8'),
    };
    const [, union = ''] = new RegExp(`type ${namePattern} =([^;]+);`).exec(code) ?? [];
    return stringLiteralsIn(union);
  };
  const codes = [
    ...readUnionMembers('actors/wire/rejection-log.ts', 'RejectionReason'),
    ...readUnionMembers('protocol/cluster/codec.ts', '(?:Decode)?Fault'),
  ];
  const section = alarmsPage.split('## Rejected messages')[1]?.split('\n## ')[0] ?? '';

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

describe('docs/operate/installation.md', () => {
  // Matches command lines in systemd units (`ExecStart=greenwave …`), code blocks and code spans.
  const commandLines = [
    ...[operationsPage, networksPage, ...taskPages, ...units]
      .join('\n')
      .matchAll(/(?<!-u )\bgreenwave ((?!greenwave )[a-z]+(?:-[a-z]+)*)((?: [^\s`|#,;)]+)*)/g),
  ].map(([line, name = '', rest = '']) => ({
    line,
    name,
    options: rest.match(/--[a-z-]+/g) ?? [],
  }));

  test('and the systemd units use only commands and options that exist', () => {
    expect(commandLines.length).toBeGreaterThan(10);
    for (const { line, name, options } of commandLines) {
      const command = commands.find((candidate) => candidate.name() === name);
      expect(command, line).toBeDefined();
      const knownOptions = command?.options.map(({ long }) => long);
      for (const option of options) expect(knownOptions, line).toContain(option);
    }
  });

  test('states the default multicast address, the default ports and the protocol version', () => {
    const { address, port, tcpPort } = discoveryDefault;
    expect(networksPage).toContain(`ip daddr ${address} udp dport ${port} accept`);
    expect(networksPage).toContain(`tcp dport ${tcpPort}-${tcpPort + 9} accept`);
    expect(operationsPage).toContain(`supports only protocol version ${PROTOCOL_VERSION}.`);
  });

  test('no unit starts another Greenwave service that a technician has stopped', () => {
    expect(units.join('\n')).not.toMatch(/^(Wants|Requires|BindsTo|Upholds)=.*greenwave/m);
  });

  test('explains the systemd unit settings whose purpose is not obvious', () => {
    for (const setting of [
      'TMPDIR',
      '--data',
      '--latch',
      '--crashes',
      '--lamps own',
      '--quiet',
      'RestartPreventExitStatus=2 3',
      'KillMode=mixed',
      'OOMPolicy=continue',
      'SystemCallFilter',
      'SystemCallErrorNumber=EPERM',
    ]) {
      expect(operationsPage).toContain(setting);
      expect(units.join()).toContain(setting);
    }
  });
});
