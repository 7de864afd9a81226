/**
 * A Commander command with attached documentation. The help text and the command's section in
 * docs/reference/commands.md are generated from the same notes, examples and exit codes, so they cannot
 * diverge. A test runs the examples verbatim.
 */
import { Command, type Help, type Option } from 'commander';
import { layOutText } from '../../runtime/io/text-layout.ts';
import { locateBundledFiles } from './bundled-paths.ts';
import { qualifiedNameOf } from './command-line.ts';
import { findSimilarOptions } from './similar-words.ts';

/** A terminal that does not know its size, such as a serial console, reports 0 columns. */
export const readHelpWidth = (): number => process.stdout.columns || 80;

export interface Example {
  /** Description of the example: a short sentence without a full stop. */
  readonly does: string;
  /** Shell commands, one per line, to run from the package's root. The help adapts the paths. */
  readonly run: string;
  /** Sample output, with `…` for omitted text. Numbers vary between runs. */
  readonly prints?: string;
  /** True if the command runs until it is stopped. */
  readonly isEndless?: true;
  /** A prerequisite of the example that is not in the repository, such as SUMO. */
  readonly needs?: string;
}

interface Documentation {
  /** Paragraphs that are shown before the examples. */
  readonly notes?: readonly string[];
  readonly examples: readonly Example[];
  /** Exit codes of this command. Code 2 always covers invalid arguments and input files. */
  readonly exits: Readonly<Record<number, string>>;
}

/** Exit codes that have the same meaning for every command. */
export const EXIT_CODE_DESCRIPTIONS: Readonly<Record<number, string>> = {
  0: 'success',
  1: 'the operation failed, or no node responded',
  2: 'invalid arguments or input file; the error message explains how to fix it',
  3: '`node`: another node with this id is running',
  4: '`node` or `lamps` crashed; the error message contains the path of the crash report',
  5: 'the outcome of a command is unknown, and it may still take effect',
};

/** Description of exit code 2, unless a command has its own. */
export const USAGE_ERROR = 'invalid arguments or input file; nothing was changed';
/** Description of exit code 2 for commands that require a running district. */
export const USAGE_OR_DISTRICT_ERROR =
  'invalid arguments or input file, the district rejected the request, or no district was found';

/** Description of exit code 5 for commands that write to the replicated log. */
export const UNKNOWN_OUTCOME = 'unknown: the command was sent, and may still take effect';

export const formatExamples = (examples: readonly Example[]): string => {
  const locate = (text: string) => locateBundledFiles(text, process.cwd());
  const texts = examples.map(({ does, run, needs }) =>
    [
      layOutText(`  ${locate(does)}${needs === undefined ? '' : ` (needs ${needs})`}:`),
      ...locate(run).split('\n'),
    ].join('\n    '),
  );
  return ['Examples:', ...texts].join('\n');
};

export class DocumentedCommand extends Command {
  documentation: Documentation = { examples: [], exits: {} };

  /** Returns the flag of the option whose value has this key. */
  flagOf(key: string): string {
    return this.options.find((option) => option.attributeName() === key)?.long ?? `--${key}`;
  }

  addOptions(options: readonly Option[]): this {
    for (const option of options) this.addOption(option);
    return this;
  }

  /** Attaches the documentation and appends it to the help text. Must be called only once. */
  document(documentation: Documentation): this {
    this.documentation = documentation;
    return this.addHelpText('after', () => this.#formatHelp());
  }

  /** Returns the exit codes and their descriptions, in ascending order. */
  exits(): [string, string][] {
    return Object.entries({ 2: USAGE_ERROR, ...this.documentation.exits });
  }

  /**
   * Removes Commander's "(preset: …)" suffix from the help text, because the option descriptions
   * already state that value.
   */
  override createHelp(): Help {
    const help = super.createHelp();
    const describe = help.optionDescription.bind(help);
    help.optionDescription = (option) => describe(option).replace(/ \(preset: .*\)$/, '');
    return help;
  }

  /**
   * Overrides the method that Commander calls for an unknown option, to suggest similar options.
   */
  unknownOption(flag: string): void {
    const options = this.createHelp()
      .visibleOptions(this)
      .flatMap(({ long }) => long ?? []);
    const similar = findSimilarOptions(flag.replace(/=.*/s, ''), options);
    const remedy =
      similar.length > 0
        ? `did you mean ${similar.join(' or ')}?`
        : `see greenwave ${qualifiedNameOf(this)} --help`;
    this.error(`error: unknown option ${flag}; ${remedy}`, {
      code: 'commander.unknownOption',
    });
  }

  #formatHelp(): string {
    const { notes = [], examples } = this.documentation;
    const help = this.createHelp();
    help.helpWidth = readHelpWidth();
    const wrap = (text: string) => help.boxWrap(text, readHelpWidth());
    const codes = this.exits().map(([code, meaning]) => help.formatItem(code, 1, meaning, help));
    return [
      ...notes.map((note) => `\n${wrap(note)}`),
      `\n${formatExamples(examples)}`,
      '\nExit codes:',
      ...codes,
    ].join('\n');
  }
}
