/** The slots of a command are its arguments and options. This file says which files each takes. */
import type { Command } from 'commander';
import type { FileKind } from '../../formats/file-kinds/file-kinds.ts';
import { qualifiedNameOf } from '../options/command-line.ts';

interface Input {
  readonly takes: readonly FileKind[];
  /** Other kinds that may be valid here, or for which the reader's own message is the better one. */
  readonly tolerates?: readonly FileKind[];
  readonly isRepeatable?: boolean;
}

export interface Slot extends Input {
  /** An option's flag, or an argument's name in angle brackets. */
  readonly label: string;
  readonly description: string;
  readonly isRequired: boolean;
}

const DISTRICT: Input = { takes: ['district'] };
const KEY: Input = { takes: ['key'] };
const SYNCHRO: Input = { takes: ['synchro'] };
/** A name, such as that of an intersection. */
const NAME: Input = { takes: [] };

/**
 * The input files by slot. A label without a command applies to all commands. Any other argument is
 * a name, and any other option is not examined. Where a map is tolerated, the reader answers with
 * the SUMO commands that convert it.
 */
export const INPUTS: Readonly<Record<string, Input>> = {
  '<district>': DISTRICT,
  '--district': DISTRICT,
  '--key-file': KEY,
  // A Synchro file may contain a table of counts.
  '--counts': { takes: ['counts'], tolerates: ['synchro'], isRepeatable: true },
  'up --sumo': { takes: ['scenario'], tolerates: ['map'] },
  'inputs <wiring>': { takes: ['wiring'] },
  'import <network>': { takes: ['network', 'scenario', 'map', 'synchro'] },
  'import <plans>': SYNCHRO,
  'export --sumo': { takes: ['network'] },
  'export --nema': SYNCHRO,
  'split <city>': DISTRICT,
  'retime <scenario>': { takes: ['synchro', 'scenario'], tolerates: ['map'] },
  'scenario <utdf>': { takes: ['synchro'], tolerates: ['map'] },
  'drive <scenario>': { takes: ['scenario'], tolerates: ['map'] },
  'measures <logs>': { takes: ['eventLog', 'journal'] },
  'measures --detectors': { takes: ['detectors'], tolerates: ['eventLog'] },
  'plan <file>': { takes: ['plan', 'district'] },
  'contract <file>': { takes: ['timing', 'district'] },
  'key <file>': KEY,
  'key rotate <files>': KEY,
  'key repair <newest>': KEY,
  'key repair <files>': KEY,
  'key limit <operators>': KEY,
  'key limit <file>': KEY,
  'city-config <districts>': DISTRICT,
  'virtual-controller --utdf': SYNCHRO,
};

const inputOf = (command: Command, label: string): Input | undefined =>
  INPUTS[`${qualifiedNameOf(command)} ${label}`] ?? INPUTS[label];

/**
 * Lists the slots of a command's arguments. An argument `args` stands for `nameCount` names and an
 * optional district file.
 */
export const listArgumentSlots = (command: Command, nameCount: number): Slot[] =>
  command.registeredArguments.flatMap((argument): Slot[] => {
    const { description, required: isRequired, variadic: isRepeatable } = argument;
    const label = `<${argument.name()}>`;
    if (label !== '<args>') {
      return [
        { ...(inputOf(command, label) ?? NAME), label, description, isRequired, isRepeatable },
      ];
    }
    return [
      ...Array.from({ length: nameCount }, () => ({ ...NAME, label, description, isRequired })),
      { ...DISTRICT, label: '<district>', description: 'district file', isRequired },
    ];
  });

/** Lists the options of a command that name an input file. */
export const listOptionSlots = (command: Command): Slot[] =>
  command.options.flatMap(({ long: label = '', description }) => {
    const input = inputOf(command, label);
    return input ? [{ ...input, label, description, isRequired: false }] : [];
  });
