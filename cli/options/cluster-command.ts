/**
 * The one declaration of which district a command addresses: the district of its file, or else the
 * bundled district or the ad hoc nodes, whichever runs.
 */
import { Argument } from 'commander';
import type { District } from '../../protocol/district/resolved-district.ts';
import {
  findDefaultDistrict,
  type Search,
  type SelectionOptions,
} from '../../runtime/district/ad-hoc/default-district.ts';
import { isAdHoc } from '../../runtime/district/ad-hoc/district.ts';
import { readDistrict, shippedDistrict } from '../../runtime/district/files/district-file.ts';
import { salvageDistrict } from '../../runtime/district/files/salvaged-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { printError } from '../../runtime/io/live-output.ts';
import { qualifiedNameOf } from './command-line.ts';
import { DocumentedCommand } from './documented-command.ts';
import { warn } from './operator-command.ts';

interface Selection {
  /** How to find a district without a file. Defaults to `wait`, or to `host` with `--local`. */
  readonly search?: Search;
  /** Why the command does not apply to ad hoc nodes, as a clause that follows "because". */
  readonly adHocRefusal?: string;
  /** Set if the file only says which district is meant, so that its other mistakes do not matter. */
  readonly toleratesMistakes?: true;
}

/** The refusal of a gateway, which serves a fixed set of intersections. */
export const GATEWAY_REFUSAL = 'a gateway takes its intersections from a district file';

/** A command that reaches a cluster, its lamp drivers or its logs. */
export class ClusterCommand extends DocumentedCommand {
  readonly selection: Selection;

  constructor(name: string, selection: Selection = {}) {
    super(name);
    this.selection = selection;
  }

  /** Adds the `[district]` argument. `firstDefault` describes a default that takes precedence. */
  addDistrictArgument({ description = 'district file', firstDefault = '' } = {}): this {
    const adHoc = this.selection.adHocRefusal ? '' : ', or the running ad hoc nodes';
    const defaults = `${firstDefault && `${firstDefault}, otherwise `}districts/arterial.json${adHoc}`;
    return this.addArgument(new Argument('[district]', `${description} (default: ${defaults})`));
  }

  /**
   * Reads `file`, or looks for a running district if there is none.
   *
   * @param intersections - The intersections that the command line names.
   */
  async selectDistrict(
    file: string | undefined,
    intersections: readonly string[] = [],
  ): Promise<District> {
    if (file !== undefined)
      return this.selection.toleratesMistakes ? salvageDistrict(file, warn) : readDistrict(file);
    const options = this.opts<SelectionOptions & { local?: true }>();
    const { search = options.local ? 'host' : 'wait', adHocRefusal } = this.selection;
    const district = await findDefaultDistrict(options, {
      search,
      intersections,
      onWaiting: printError,
    });
    if (!isAdHoc(district)) return district;
    if (adHocRefusal !== undefined) {
      throw new OperatorError(
        `${qualifiedNameOf(this)} does not apply to ad hoc nodes, because ${adHocRefusal}. ` +
          'For another district, pass its district file',
      );
    }
    printError('Using the ad hoc nodes, because no district file was given.');
    return district;
  }
}

/** Names the source of a selected district, as the subject of a message. */
export const nameDistrictSource = (file: string | undefined, district: District): string =>
  file ?? (isAdHoc(district) ? 'the running part of the ad hoc cluster' : shippedDistrict);
