/** Options that had another name in an earlier release. That name remains as a hidden alias. */
import { Option } from 'commander';

const FORMER_NAMES: Readonly<Record<string, string>> = {
  '--detection': '--sense',
  '--max-intersections': '--most',
  '--no-ui': '--no-page',
  '--partitioned': '--apart',
  '--scenario-root': '--reach',
};

/**
 * Both names share one value, so they can be mixed. The value keeps its former key, which is also
 * its name in JSON results. `DocumentedCommand` registers the alias.
 */
export class RenamedOption extends Option {
  readonly #alias = new Option(
    this.flags.replace(/--[\w-]+/, (name) => FORMER_NAMES[name] ?? name),
    this.description,
  ).hideHelp();

  override attributeName(): string {
    return this.#alias.attributeName();
  }

  /** Returns the hidden option with the former name. */
  toAlias(): Option {
    return this.parseArg ? this.#alias.argParser(this.parseArg) : this.#alias;
  }
}
