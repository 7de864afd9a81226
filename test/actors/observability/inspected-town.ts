/** A test district whose nodes have an inspector feed, and a viewer that records its messages. */
import type { StatelyInspectionEvent } from '@statelyai/inspect';
import { InspectorFeed, type Outlet } from '../../../actors/observability/inspector-feed.ts';
import { type Place, type PlaceOptions, Town } from '../town.ts';

/** An inspection message in the format of `@statelyai/inspect`. */
export type Told = StatelyInspectionEvent;
export type ToldOf<K extends Told['type']> = Extract<Told, { type: K }>;

/** A viewer that records its messages. Tests set `state` to simulate a closed or slow viewer. */
export class Eye implements Outlet {
  state: Outlet['state'] = 'open';
  readonly texts: string[] = [];

  send(messages: readonly string[]): void {
    this.texts.push(...messages);
  }

  told(): Told[] {
    return this.texts.map((text) => JSON.parse(text) as Told);
  }

  toldOf<K extends Told['type']>(type: K): ToldOf<K>[] {
    return this.told().filter((message): message is ToldOf<K> => message.type === type);
  }
}

export interface Watched extends Place {
  readonly eye: Eye;
  readonly inspector: InspectorFeed;
}

export class InspectedTown extends Town {
  async inspect(node: string, options: PlaceOptions = {}): Promise<Watched> {
    const eye = new Eye();
    const { clock } = this;
    const inspector = new InspectorFeed({
      district: this.district.name,
      node,
      clock,
      wall: clock.now,
      outlet: eye,
    });
    return { ...(await this.open(node, { ...options, inspector })), eye, inspector };
  }
}
