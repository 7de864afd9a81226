/**
 * Streams the machines of the nodes on this host to the Statecharts view of an inspector. It reads
 * only their live feeds, so it needs no district file, key or network.
 *
 * Node ids are unique only within a district, so the view shows one district at a time. It changes
 * to another when the shown one has no running node.
 */
import type { FeedRecord } from '../../actors/district/observability/live-feed.ts';
import { lan, type Timing } from '../../protocol/cluster/timing.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { FeedListener } from '../../runtime/district/live-feed/feed-client.ts';
import type { FeedGreeting } from '../../runtime/district/live-feed/feed-server.ts';
import { createEmptyView } from '../model/district-view.ts';
import { createSnapshot } from '../model/snapshot.ts';
import { createStreamSource, PageStream, type StreamSource } from './page-stream.ts';

/**
 * A feed without a journal line for this long is reported as open. The journal's time then advances
 * even if every node hangs, and the view finds that they are silent.
 */
const QUIET_MS = 1_000;

interface LocalDistrict extends StreamSource {
  /** The feed socket of each running node. */
  readonly paths: Map<string, string>;
}

interface DetectorMessage {
  readonly type: string;
  readonly snapshot?: { readonly context?: { readonly timing?: Partial<Timing> } };
}

/** A feed has the snapshot of the failure detector before its first journal line. */
const findTiming = (record: FeedRecord): Partial<Timing> | undefined => {
  if (record.kind !== 'inspection' || record.machine !== 'detector') return undefined;
  const { snapshot }: DetectorMessage = record.message;
  return snapshot?.context?.timing;
};

const createDistrict = (name: string, timing?: Partial<Timing>): LocalDistrict => {
  const view = { ...createEmptyView(name, { intersections: [], links: [] }), isMachinesOnly: true };
  const opening = { ...createSnapshot(view), timing: { ...lan(), ...timing } };
  const paths = new Map<string, string>();
  return { ...createStreamSource(opening, (node) => paths.get(node)), paths };
};

export class LocalMachines {
  readonly #districts = new Map<string, LocalDistrict>();
  #shown = createDistrict('');
  readonly stream: PageStream = new PageStream(this.#shown, 'the inspector sends no commands');

  /** Returns the listener for the feed at `path`. */
  openFeed({ district: name, node }: FeedGreeting, path: string): FeedListener {
    let timing: Partial<Timing> | undefined;
    let district: LocalDistrict | undefined;
    const observe = (standing: 'there' | 'gone') => {
      if (district)
        this.#append(district, { t: Date.now(), node, kind: 'seen', by: 'inspect', standing });
    };
    const quietTimer = setInterval(() => observe('there'), QUIET_MS).unref();
    return {
      onRecord: (record) => {
        timing ??= findTiming(record);
        if (record.kind !== 'journal') return;
        quietTimer.refresh();
        if (!district) {
          district = this.#districts.get(name) ?? createDistrict(name, timing);
          this.#districts.set(name, district);
          district.paths.set(node, path);
          this.#showRunningDistrict();
        }
        this.#append(district, record.line);
      },
      onClose: () => {
        clearInterval(quietTimer);
        if (!district) return;
        observe('gone');
        district.paths.delete(node);
        if (district.paths.size === 0) this.#districts.delete(name);
        this.#showRunningDistrict();
      },
    };
  }

  #append(district: LocalDistrict, line: JournalLine): void {
    if (district === this.#shown) this.stream.append(line);
    else district.history.append([line]);
  }

  #showRunningDistrict(): void {
    const [oldest] = this.#districts.values();
    if (!oldest || oldest === this.#shown) return;
    this.#shown = oldest;
    this.stream.replaceSource(oldest);
  }
}
