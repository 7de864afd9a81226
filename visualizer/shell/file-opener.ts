/** The state of opening the user's files, shared by the button, the drop zone and the report. */
import { signal } from '@preact/signals';
import type { OpenedDistrict, RejectedFiles } from '../sources/import/import-messages.ts';
import { findKeptDistrict, keepDistrict } from '../sources/import/kept-district.ts';
import { createSimulation, openFiles } from '../sources/import/open-files.ts';
import type { Source } from '../sources/source.ts';
import { writeSource } from '../sources/source-address.ts';
import type { Selection, ViewOptions } from '../view-model/view-model.ts';
import { panes } from './panes.tsx';

export type FileReport =
  | { readonly kind: 'reading'; readonly names: string }
  | (RejectedFiles & { readonly names: string })
  | OpenedDistrict;

export class FileOpener {
  /** The report in the dialog. Undefined while the dialog is closed. */
  readonly report = signal<FileReport | undefined>(undefined);
  readonly #districts = new WeakMap<Source, OpenedDistrict>();
  readonly #onOpen: (source: Source, options?: ViewOptions) => void;
  #pending: AbortController | undefined;

  constructor(onOpen: (source: Source, options?: ViewOptions) => void) {
    this.#onOpen = onOpen;
  }

  /** Opens files in place of the current source, which keeps running if they are rejected. */
  async open(files: readonly File[]): Promise<void> {
    if (files.length === 0) return;
    this.#pending?.abort();
    this.#pending = new AbortController();
    const { signal: cancellation } = this.#pending;
    const names = files.map(({ name }) => name).join(', ');
    this.report.value = { kind: 'reading', names };
    const result = await openFiles(files, cancellation);
    if (cancellation.aborted) {
      if (result.kind === 'opened') result.source.close();
      return;
    }
    if (result.kind === 'rejected') {
      this.report.value = { ...result, names };
      return;
    }
    const { source, district } = result;
    if (district) this.#districts.set(source, district);
    if (source.logged) panes.show(0, 'measures');
    keepDistrict(district);
    writeSource({ file: district?.fileName ?? files[0]?.name ?? '' });
    this.#onOpen(source);
    this.report.value = district && countWarnings(district) > 0 ? district : undefined;
  }

  /** Opens a file again after a reload. If the tab has not kept it, says so and returns false. */
  reopen(fileName: string, selection: Selection): boolean {
    const district = findKeptDistrict(fileName);
    if (!district) {
      const message = `${fileName} was not kept when the page was loaded; open it again`;
      this.report.value = { kind: 'rejected', names: fileName, mistakes: [{ place: '', message }] };
      return false;
    }
    const source = createSimulation(district);
    this.#districts.set(source, district);
    this.#onOpen(source, { selection });
    return true;
  }

  /** Closes the dialog, and cancels an import that is still running. */
  dismiss(): void {
    this.#pending?.abort();
    this.report.value = undefined;
  }

  /** Returns the district that a source simulates, if it came from the user's file. */
  districtOf(source: Source): OpenedDistrict | undefined {
    return this.#districts.get(source);
  }
}

export const countWarnings = ({ importWarnings, timingWarnings }: OpenedDistrict): number =>
  importWarnings.length + timingWarnings.length;
