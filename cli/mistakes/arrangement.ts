/**
 * Corrects a command line whose words are in the wrong slots. The rule is the same for all commands:
 * each file moves to a slot that takes its kind, and the other words fill the remaining arguments in
 * their order.
 */
import type { FileKind } from '../../formats/file-kinds/file-kinds.ts';
import type { Slot } from './slots.ts';

export interface Word {
  readonly text: string;
  /** Undefined for a name, and for a file that is missing or of no known kind. */
  readonly kind: FileKind | undefined;
  /** The slot in which the word was typed. Undefined if it follows the last argument. */
  readonly slot: Slot | undefined;
}

interface Arrangement {
  readonly operands: readonly string[];
  /** The required arguments that no word fills. */
  readonly missing: readonly Slot[];
  /** The values of the options that name input files, by flag. */
  readonly options: Readonly<Record<string, readonly string[]>>;
}

export interface MisplacedFile extends Word {
  readonly kind: FileKind;
}

export const isMisplaced = (word: Word): word is MisplacedFile => {
  const { kind, slot } = word;
  return kind !== undefined && !slot?.takes.includes(kind) && !slot?.tolerates?.includes(kind);
};

const fits = ({ kind }: Word, slot: Slot | undefined): boolean =>
  kind !== undefined && slot?.takes.includes(kind) === true;

/** Returns undefined if a word finds no slot. An argument that stays empty gets a placeholder. */
export const arrangeWords = (
  words: readonly Word[],
  argumentSlots: readonly Slot[],
  optionSlots: readonly Slot[],
): Arrangement | undefined => {
  const slots = [...argumentSlots, ...optionSlots];
  const filled = new Map<Slot, string[]>();
  const place = ({ text }: Word, candidates: readonly Slot[]): boolean => {
    const slot = candidates.find((one) => one.isRepeatable || !filled.has(one));
    if (slot) filled.getOrInsert(slot, []).push(text);
    return slot !== undefined;
  };
  const placeFile = (word: Word): boolean =>
    place(
      word,
      slots.filter((slot) => fits(word, slot)),
    );

  // A slot that only tolerates a file gives it up to a required argument that no other word fits, as
  // in `retime COUNTS --counts SYNCHRO`.
  const isNeeded = (word: Word): boolean =>
    !fits(word, word.slot) &&
    argumentSlots.some(
      (slot) =>
        slot.isRequired &&
        fits(word, slot) &&
        words.every((other) => other === word || !fits(other, slot)),
    );

  const moving = words.filter((word) => isMisplaced(word) || isNeeded(word));
  const staying = words.filter((word) => !moving.includes(word));
  const inOptions = staying.filter(({ slot }) => slot && optionSlots.includes(slot));
  const operands = staying.filter((word) => !inOptions.includes(word));
  const files = operands.filter(({ kind }) => kind !== undefined);
  const names = operands.filter(({ kind }) => kind === undefined);
  // A misplaced file goes before the others, which may have to give way, as in `plan DISTRICT PLAN`.
  const isComplete =
    inOptions.every((word) => place(word, word.slot ? [word.slot] : [])) &&
    [...moving, ...files].every(placeFile) &&
    names.every((word) => place(word, argumentSlots));
  if (!isComplete) return undefined;

  const count = argumentSlots.findLastIndex((slot) => slot.isRequired || filled.has(slot)) + 1;
  return {
    operands: argumentSlots
      .slice(0, count)
      .flatMap((slot) => filled.get(slot) ?? slot.label.slice(1, -1).toUpperCase()),
    missing: argumentSlots.filter((slot) => slot.isRequired && !filled.has(slot)),
    options: Object.fromEntries(optionSlots.map((slot) => [slot.label, filled.get(slot) ?? []])),
  };
};
