/**
 * Explains why a command has rejected its arguments, if a file is of the wrong kind or the arguments
 * are in the wrong order. This runs only after the rejection. It therefore cannot refuse a file that
 * a reader accepts, and a command that succeeds neither loads this code nor opens a file twice.
 */
import { stat } from 'node:fs/promises';
import type { Command } from 'commander';
import {
  FILE_KIND_NAMES,
  type FileKind,
  recogniseFile,
} from '../../formats/file-kinds/file-kinds.ts';
import { streamBytes } from '../../runtime/files/text-stream.ts';
import { suggestLocalCommand } from '../../runtime/io/local-command.ts';
import { qualifiedNameOf, type TypedOptions } from '../options/command-line.ts';
import { correctOrderOperands } from '../options/order-arguments.ts';
import { arrangeWords, isMisplaced, type MisplacedFile, type Word } from './arrangement.ts';
import { findDirectUses, listUses } from './file-uses.ts';
import { listArgumentSlots, listOptionSlots } from './slots.ts';

/** Reads one chunk of a regular file. A pipe or a device is not opened, because it could block. */
export const readKind = async (path: string): Promise<FileKind | undefined> => {
  try {
    if (!(await stat(path)).isFile()) return undefined;
    for await (const head of streamBytes(path)) return recogniseFile(path, head);
  } catch {
    // The command's own message about an unreadable file stands.
  }
  return undefined;
};

/** A name stays a name even if a file is called the same, as in `key revoke ann --key-file ann`. */
const isPath = (text: string): boolean => /[./\\]/.test(text);

const readWords = async (command: Command, options: TypedOptions) => {
  const takesFile = listArgumentSlots(command, command.args.length).map(
    ({ takes }) => takes.length > 0,
  );
  const kinds = await Promise.all(
    command.args.map((text, k) => (takesFile[k] || isPath(text) ? readKind(text) : undefined)),
  );
  const argumentSlots = listArgumentSlots(command, kinds.filter((kind) => !kind).length);
  const optionSlots = listOptionSlots(command);
  const last = argumentSlots.at(-1);
  const words: Word[] = command.args.map((text, k) => ({
    text,
    kind: kinds[k],
    slot: argumentSlots[k] ?? (last?.isRepeatable ? last : undefined),
  }));
  for (const slot of optionSlots) {
    const values = options[slot.label];
    if (typeof values !== 'object') continue;
    for (const text of slot.isRepeatable ? values : values.slice(-1))
      words.push({ text, kind: await readKind(text), slot });
  }
  return { words, argumentSlots, optionSlots };
};

/** Returns a message that replaces the command's own, or undefined if no argument is misplaced. */
export const explainMisplacedArguments = async (
  command: Command,
  options: TypedOptions,
): Promise<string | undefined> => {
  const name = qualifiedNameOf(command);
  const { words, argumentSlots, optionSlots } = await readWords(command, options);
  const misplaced = words.filter(isMisplaced);
  const arranged = arrangeWords(words, argumentSlots, optionSlots);
  if (!arranged) {
    const slots = [...argumentSlots, ...optionSlots];
    const hasSlot = ({ kind }: MisplacedFile) => slots.some(({ takes }) => takes.includes(kind));
    // A file that the command takes in another slot is at fault only if a file belongs in this one.
    const wrong =
      misplaced.find((word) => !hasSlot(word)) ?? misplaced.find(({ slot }) => slot?.takes.length);
    return wrong && describeWrongKind(name, wrong);
  }

  // In `export UTDF.csv`, the user needs a district file rather than the option for Synchro files.
  const convertible = misplaced.find(
    ({ kind, slot }) =>
      slot && arranged.missing.includes(slot) && findDirectUses(kind, slot.takes).length > 0,
  );
  if (convertible) return describeWrongKind(name, convertible);

  const typed = misplaced.length > 0 ? arranged.operands : command.args;
  const corrected = name === 'order' && !options['--all'] && correctOrderOperands(typed);
  const [first] = misplaced;
  if (!first && !corrected) return undefined;
  const problem = first
    ? `${first.text} is ${FILE_KIND_NAMES[first.kind]}, and is in the wrong place`
    : 'the intersection must come before the override';
  const operands = corrected || typed;
  const suggestion = suggestLocalCommand({
    name,
    operands,
    options: { ...options, ...arranged.options },
  });
  return `${problem}. Did you mean ${suggestion}?`;
};

const describeWrongKind = (name: string, { text: file, kind, slot }: MisplacedFile): string =>
  [
    `${file} is ${FILE_KIND_NAMES[kind]}, which ${suggestLocalCommand({ name })} does not take` +
      (slot ? ` for ${slot.label}\n  expected: ${slot.description}` : ''),
    ...listUses(file, kind, slot?.takes ?? []),
  ].join('\n');
