/**
 * A test district whose nodes send XState inspection events, and a fake inspector client that
 * records them.
 */
import type { StatelyInspectionEvent } from '@statelyai/inspect';
import {
  InspectorFeed,
  type InspectorOutput,
} from '../../../actors/district/observability/inspector-feed.ts';
import { TestDistrict, type TestNode, type TestNodeOptions } from '../test-district.ts';

/** An inspection message in the format of `@statelyai/inspect`. */
export type InspectorMessage = StatelyInspectionEvent;
export type InspectorMessageOf<K extends InspectorMessage['type']> = Extract<
  InspectorMessage,
  { type: K }
>;

/**
 * A fake inspector client that records the messages it receives. Tests set `state` to simulate a
 * closed or slow client.
 */
export class RecordingViewer implements InspectorOutput {
  state: InspectorOutput['state'] = 'open';
  readonly texts: string[] = [];

  send(messages: readonly string[]): void {
    this.texts.push(...messages);
  }

  messages(): InspectorMessage[] {
    return this.texts.map((text) => JSON.parse(text) as InspectorMessage);
  }

  messagesOf<K extends InspectorMessage['type']>(type: K): InspectorMessageOf<K>[] {
    return this.messages().filter(
      (message): message is InspectorMessageOf<K> => message.type === type,
    );
  }
}

export interface InspectedNode extends TestNode {
  readonly viewer: RecordingViewer;
  readonly inspector: InspectorFeed;
}

export class InspectedDistrict extends TestDistrict {
  async inspect(node: string, options: TestNodeOptions = {}): Promise<InspectedNode> {
    const viewer = new RecordingViewer();
    const { clock } = this;
    const inspector = new InspectorFeed({
      district: this.district.name,
      node,
      clock,
      wall: clock.now,
      output: viewer,
    });
    return { ...(await this.open(node, { ...options, inspector })), viewer, inspector };
  }
}
