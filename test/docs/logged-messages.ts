/**
 * Extracts the error and warning messages of nodes, lamp drivers and `greenwave status` from the
 * source code. A registry of numbered messages would need manual maintenance, and a number means
 * nothing to a technician on site.
 */
import { readFolder, type Source } from '../source-text.ts';
import { argumentsAt, stringLiteralsIn } from './string-literals.ts';

/** CLI files whose messages must also be documented in `docs/reference/alarms.md`. */
const INCLUDED_CLI_FILES = [
  'cli/output/journal-text.ts',
  'cli/commands/status.ts',
  'cli/output/status-text.ts',
];
/** Directories whose messages come from CLI commands, not from nodes or lamp drivers. */
const EXCLUDED_DIRECTORIES = ['runtime/district/operator/', 'runtime/http/'];
const sources = [
  ...['actors', 'machines', 'transport', 'platform', 'cabinet', 'runtime']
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

export const loggedMessages = sources.flatMap((source) =>
  extractMessages(source).map((text) => ({ path: source.path, text })),
);
