/**
 * `docs/alarms.md` explains every message by which a node, a lamp driver or `greenwave status` reports
 * trouble, and `docs/operations.md` gives commands, ports and services as they are.
 *
 * The messages are read from the code. Rejected: a register of numbered alarms, which somebody has to
 * maintain, and which nobody can read on the street.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { PROTOCOL_VERSION } from '../../protocol/cluster/codec.ts';
import { SEALED_TEXT, sealFaultText } from '../../protocol/cluster/message-authentication.ts';
import { discoveryDefault } from '../../protocol/district/timing.ts';
import { INSECURE } from '../../runtime/keys/keyring.ts';
import { commands } from '../cli/all-commands.ts';
import { ROOT, readFolder, type Source } from '../source-text.ts';
import { argumentsAt, textsIn } from './sayings.ts';

const manual = readFileSync(join(ROOT, 'docs/operations.md'), 'utf8');
const alarms = readFileSync(join(ROOT, 'docs/alarms.md'), 'utf8');
const units = ['lamps', 'node'].map((name) =>
  readFileSync(join(ROOT, `systemd/greenwave-${name}@.service`), 'utf8'),
);
const said = alarms.replace(/\s+/g, ' ');

/** Files of commands whose messages also reach those who run nodes and lamp drivers. */
const OF_COMMANDS = [
  'cli/output/journal-text.ts',
  'cli/commands/status.ts',
  'cli/output/status-text.ts',
];
/** Folders whose messages come from commands, not from nodes or lamp drivers. */
const COMMAND_FOLDERS = ['runtime/operator/', 'runtime/http/'];
const sources = [
  ...['actors', 'machines', 'transport', 'cabinet', 'runtime']
    .flatMap(readFolder)
    .filter(({ path }) => !COMMAND_FOLDERS.some((folder) => path.startsWith(folder))),
  ...readFolder('cli').filter(({ path }) => OF_COMMANDS.includes(path)),
];

/** Calls by which somebody is told, reasons that are given, and what is put into words for people. */
const TELLING =
  /#?\b(?:logError|trouble|troubled|tell|report|latchTo|drop|refuse|refused|fail|lose|miss|end)\(|\bpc\.(?:yellow|red)\(/g;
const REASONS =
  /(?<!['.])\b(?:reason|refused|detail)(?::| =)(?: \(\) =>)?(?=\s)|\breturn(?= [`'])/g;
/** Files whose returned texts are reasons. */
const GIVING_REASONS =
  /^(cabinet\/(driver|check-sequence|command-fence|connected-client|inputs)|machines\/membership\/suspicion)\.ts$/;

const complaintsOf = ({ path, code }: Source): string[] => {
  const told = [...code.matchAll(TELLING)].map(({ index, 0: { length } }) =>
    argumentsAt(code, index + length),
  );
  const reasons = [...code.matchAll(REASONS)]
    .filter(([word]) => word !== 'return' || GIVING_REASONS.test(path))
    .map(({ index, 0: { length } }) => code.slice(index + length).split(/[;,{]\n/)[0] ?? '');
  const texts = [...told, ...reasons].flatMap(textsIn);
  // One word is a key or a name, and no complaint.
  return [...new Set(texts.filter((text) => /\S \S/.test(text)))];
};

const complaints = sources.flatMap((source) =>
  complaintsOf(source).map((text) => ({ path: source.path, text })),
);

describe('every complaint', () => {
  test('is found in the code', () => {
    expect(complaints.length).toBeGreaterThan(60);
    for (const part of ['fail-safe: …', 'latched to flashing: …; …', 'is lost (…)']) {
      expect(
        complaints.some(({ text }) => text.includes(part)),
        part,
      ).toBe(true);
    }
  });

  test.each(complaints)('is explained: $text ($path)', ({ text }) => {
    expect(said).toContain(text.trim().replace(/\s+/g, ' '));
  });
});

describe('every refusal of a message', () => {
  const unionOf = (path: string, name: string) => {
    const { code = '' } = sources.find((source) => source.path === path) ?? {
      code: readFileSync(join(ROOT, path), 'utf8'),
    };
    const [, union = ''] = new RegExp(`type ${name} =([^;]+);`).exec(code) ?? [];
    return textsIn(union);
  };
  const kinds = [
    ...unionOf('actors/wire/rejection-log.ts', 'RejectionReason'),
    ...unionOf('protocol/cluster/codec.ts', 'Fault'),
  ];
  const rows = alarms.split('## Rejected messages')[1]?.split('\n## ')[0] ?? '';

  test('has a kind', () => {
    expect(kinds.length).toBeGreaterThan(14);
  });

  test.each(kinds)('of the kind %s is explained', (kind) => {
    expect(rows).toContain(`\`${kind}\``);
  });

  test.each([...Object.values(sealFaultText), SEALED_TEXT])('that says "%s" is', (text) => {
    expect(rows).toContain(`\`${text}\``);
  });
});

test('what warns of a district without keys is explained', () => {
  expect(said).toContain(INSECURE);
});

describe('the manual', () => {
  // As in a unit (ExecStart=greenwave …) and in running text, to the end of the span.
  const lines = [
    ...[manual, ...units]
      .join('\n')
      .matchAll(/(?<!-u )\bgreenwave ((?!greenwave )[a-z]+(?:-[a-z]+)*)((?: [^\s`|#,;)]+)*)/g),
  ].map(([line, name = '', rest = '']) => ({
    line,
    name,
    options: rest.match(/--[a-z-]+/g) ?? [],
  }));

  test('gives command lines that the programs take', () => {
    expect(lines.length).toBeGreaterThan(10);
    for (const { line, name, options } of lines) {
      const command = commands.find((one) => one.name() === name);
      expect(command, line).toBeDefined();
      const known = command?.options.map(({ long }) => long);
      for (const option of options) expect(known, line).toContain(option);
    }
  });

  test('names the address and the ports that nodes use', () => {
    const { address, port, tcpPort } = discoveryDefault;
    expect(manual).toContain(`ip daddr ${address} udp dport ${port} accept`);
    expect(manual).toContain(`tcp dport ${tcpPort}-${tcpPort + 9} accept`);
    expect(manual).toContain(`version ${PROTOCOL_VERSION} alone`);
  });

  test('explains what its units set for a reason that they cannot show', () => {
    for (const setting of [
      'TMPDIR',
      '--data',
      '--latch',
      '--crashes',
      '--lamps own',
      'RestartPreventExitStatus=2 3',
      'KillMode=mixed',
      'OOMPolicy=continue',
      'SystemCallFilter',
      'SystemCallErrorNumber=EPERM',
    ]) {
      expect(manual).toContain(setting);
      expect(units.join()).toContain(setting);
    }
  });
});
