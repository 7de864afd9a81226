/**
 * A command with its documentation. Its help and its section of docs/commands.md are made from the
 * same notes, examples and exit codes, so they cannot differ. A test runs the examples as printed.
 */
import { Command, type Help, type Option } from 'commander';
import { similarOptions } from './similar-options.ts';

export interface Example {
  /** The purpose: a short sentence without its full stop. */
  readonly does: string;
  /** The command lines, typed in the root of a clone, one after another. */
  readonly run: string;
  /** The output, shortened by `…`. Numbers differ from run to run. */
  readonly prints?: string;
  /** The command runs until it is stopped. */
  readonly isEndless?: true;
  /** Something required that is not in the repository. */
  readonly needs?: string;
}

interface Documentation {
  /** Paragraphs before the examples. */
  readonly notes?: readonly string[];
  readonly examples: readonly Example[];
  /** Exit codes of this command. Code 2 is always a mistake in the call or in a file. */
  readonly exits: Readonly<Record<number, string>>;
}

/** Exit codes that mean the same for every command. */
export const EXITS: Readonly<Record<number, string>> = {
  0: 'all went well',
  1: 'something failed, or nobody answered',
  2: 'a mistake in the command line or in a file; the message says how to mend it',
  3: '`node`: another node with this id is running',
  4: '`node` or `lamps` crashed; the message names the report',
};

const MISTAKE = 'a mistake in the command line or in a file; nothing was done';
/** The meaning of exit code 2 for commands that need a running district. */
export const NOT_DONE =
  'a mistake in the command line or in a file, a refusal by the district, or no district was found';

export class DocumentedCommand extends Command {
  documentation: Documentation = { examples: [], exits: {} };

  addOptions(options: readonly Option[]): this {
    for (const option of options) this.addOption(option);
    return this;
  }

  /** Must be called once. */
  document(documentation: Documentation): this {
    this.documentation = documentation;
    return this.addHelpText('after', () => this.#helpText());
  }

  /** The exit codes with their meaning, in order. */
  exits(): [string, string][] {
    return Object.entries({ 2: MISTAKE, ...this.documentation.exits });
  }

  /** An option's description already contains the value that it has when none is given. */
  override createHelp(): Help {
    const help = super.createHelp();
    const describe = help.optionDescription.bind(help);
    help.optionDescription = (option) => describe(option).replace(/ \(preset: .*\)$/, '');
    return help;
  }

  /** Commander calls it. */
  unknownOption(typed: string): void {
    const options = this.createHelp()
      .visibleOptions(this)
      .flatMap(({ long }) => long ?? []);
    const similar = similarOptions(typed.replace(/=.*/s, ''), options);
    const remedy =
      similar.length > 0
        ? `did you mean ${similar.join(' or ')}?`
        : `greenwave ${this.name()} --help lists all`;
    this.error(`error: there is no option ${typed}; ${remedy}`, {
      code: 'commander.unknownOption',
    });
  }

  #helpText(): string {
    const { notes = [], examples } = this.documentation;
    const help = this.createHelp();
    help.helpWidth = process.stdout.columns ?? 80;
    const wrap = (text: string) => help.boxWrap(text, help.helpWidth ?? 80);
    const typed = examples.map(({ does, run, needs }) =>
      [`  ${does}${needs === undefined ? '' : ` (needs ${needs})`}:`, ...run.split('\n')].join(
        '\n    ',
      ),
    );
    const codes = this.exits().map(([code, meaning]) => help.formatItem(code, 1, meaning, help));
    return [
      ...notes.map((note) => `\n${wrap(note)}`),
      '\nExamples:',
      ...typed,
      '\nExit codes:',
      ...codes,
    ].join('\n');
  }
}
