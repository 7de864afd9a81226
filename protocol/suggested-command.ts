/**
 * Builds the commands that messages suggest. A command is built from its arguments, so that a name
 * with spaces or quotation marks reaches our parser unchanged. In a sentence it stands between
 * backticks, which tell the terminal's printer not to wrap it (`runtime/io/fitted-text.ts`).
 */

export interface SuggestedCommand {
  /** The command of `greenwave`, such as `order` or `key revoke`. */
  readonly name: string;
  readonly operands?: readonly string[];
  /** The options by their long flags, such as `{ '--for': '2h', '--all': true }`. A list repeats its flag. */
  readonly options?: Readonly<Record<string, string | readonly string[] | true | undefined>>;
  /** True if the command works only on the host of the intersection that is its first operand. */
  readonly isAtCabinet?: true;
}

/** How the printing process has reached its district. A command for the same host repeats this. */
export interface Invocation {
  /** The district file, as the user gave it. Absent for the default district. */
  readonly file?: string | undefined;
  readonly options?: SuggestedCommand['options'];
  /** True if all cabinets run on this host, as under `greenwave up`. */
  readonly isLocal?: boolean;
  /** Returns true if the cabinet of that intersection runs on this host. */
  readonly hasCabinet?: (intersection: string) => boolean;
  /** Quotes an argument for the reader's shell. Defaults to `quoteArgument`. */
  readonly quote?: (word: string) => string;
}

/** A cabinet is reached without the network, and only its own host knows the path of its file. */
const toCabinet = (
  { operands: [id = ''] = [] }: SuggestedCommand,
  { file, isLocal, hasCabinet }: Invocation,
): Invocation => ({
  file: isLocal || hasCabinet?.(id) ? file : 'FILE',
});

/**
 * Quotes an argument, so that a POSIX shell takes a user's text as text. An interactive shell expands
 * `!` even within double quotes, so it is escaped outside them.
 */
export const quoteArgument = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word)
    ? word
    : `"${word.replace(/["$`\\]/g, '\\$&').replaceAll('!', '"\\!"')}"`;

/** Formats a command for a line of its own. */
export const formatCommand = (command: SuggestedCommand, invocation: Invocation = {}): string => {
  const { file, options: repeated } = command.isAtCabinet
    ? toCabinet(command, invocation)
    : invocation;
  const operands = [...(command.operands ?? []), ...(file === undefined ? [] : [file])];
  const options = Object.entries({ ...command.options, ...repeated }).flatMap(([flag, value]) =>
    value === undefined ? [] : value === true ? flag : [value].flat().flatMap((one) => [flag, one]),
  );
  // The parser would take such an operand for an option.
  const words = operands.some((operand) => operand.startsWith('-'))
    ? [...options, '--', ...operands]
    : [...operands, ...options];
  return ['greenwave', command.name, ...words.map(invocation.quote ?? quoteArgument)].join(' ');
};

/** Formats a command for use within a sentence. */
export const suggestCommand = (command: SuggestedCommand, invocation?: Invocation): string =>
  `\`${formatCommand(command, invocation)}\``;

/**
 * Completes the given commands in a text that was written without an invocation, such as the reason
 * of an alarm.
 */
export const completeCommands = (
  text: string,
  commands: readonly SuggestedCommand[],
  invocation: Invocation,
): string =>
  commands.reduce(
    (result, one) => result.split(suggestCommand(one)).join(suggestCommand(one, invocation)),
    text,
  );
