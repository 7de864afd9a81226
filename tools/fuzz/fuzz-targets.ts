/** Fuzz targets for every parser of untrusted bytes or text, and for Raft's machines. */

import { importNetwork } from '../../formats/sumo/import/import-network.ts';
import { readSumoConfig } from '../../formats/sumo/io/config.ts';
import { SumoError } from '../../formats/sumo/io/error.ts';
import { createNetworkReader, NetworkError } from '../../formats/sumo/network/sumo-network.ts';
import { getVersion, parseResponses } from '../../formats/sumo/traci/commands.ts';
import { TraciError } from '../../formats/sumo/traci/error.ts';
import { stepTo } from '../../formats/sumo/traci/observations.ts';
import { assert } from '../../protocol/assert.ts';
import {
  parseLineFromDriver,
  parseLineFromNode,
} from '../../protocol/cabinet/lamp-driver-lines.ts';
import { encode } from '../../protocol/cluster/codec.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { decode } from '../../protocol/district/events/codec.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { JSON_LIMITS } from '../../protocol/district/file-limits.ts';
import { journalSchema } from '../../protocol/district/journal/journal.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { parseBytes } from '../../runtime/files/json-text.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { SECRET_BYTES } from '../../runtime/keys/shared/shared-keyring.ts';
import { decodeRecord } from '../../runtime/store/checksummed-record.ts';
import { FrameReader } from '../../transport/frames.ts';
import { FRAME_BYTES_MAX } from '../../transport/transport.ts';
import { parseJournal } from '../../visualizer/sources/file-source.ts';
import { csvTargets } from './csv-targets.ts';
import type { FuzzTarget } from './fuzz-target.ts';
import { keyTargets } from './key-targets.ts';
import { raftTarget } from './raft-target.ts';

const utf8 = new TextEncoder();
const lenient = new TextDecoder();
const sender = { id: 'n1', group: 'g', incarnation: 3, counter: 17, timestamp: 1 };
const address = { host: '127.0.0.1', port: 6000 };
const messages: readonly Message[] = [
  { type: 'detector.beat', term: 1, leader: 'n1', store: 's', index: 4, commit: 4, view: 7 },
  { type: 'election.claim', term: 2, transfer: false, lastTerm: 1, lastIndex: 4 },
  { type: 'replica.chunk', term: 1, index: 4, indexTerm: 1, offset: 0, total: 2, data: '{}' },
  {
    type: 'replica.prepare',
    term: 1,
    prevIndex: 3,
    prevTerm: 1,
    commit: 3,
    entries: [{ term: 1, command: { kind: 'term.open', leader: 'n1' } }],
  },
  {
    type: 'membership.announce',
    district: 'town',
    store: 's',
    phase: 'member',
    asks: true,
    versions: [1, 1],
    term: 1,
    ...address,
    contract: '0123456789abcdef',
    intersection: { id: 'x1', digest: '0123456789abcdef' },
  },
  { type: 'wire.proof', district: 'town', nonces: ['abcdefghijklmnopqrstuv'] },
  { type: 'phases.ask', reply: address, forMs: 1000 },
];
const plain = messages.map((message) => encode(message, sender));
const keyring = new Keyring('town', {
  district: [{ secret: new Uint8Array(SECRET_BYTES).fill(1), isSealing: true }],
});
const sealed = plain.map((bytes) => keyring.seal(bytes, 'node'));
const sealedTexts = new Set(sealed.map((bytes) => lenient.decode(bytes)));

const codec: FuzzTarget = {
  name: 'codec',
  corpus: plain,
  run: (bytes) => {
    const decoded = decode(bytes);
    if ('refused' in decoded)
      assert(
        decoded.refused.length < 1_000,
        'a rejection reason must be shorter than 1,000 characters',
      );
    else JSON.stringify(decoded);
  },
};

const envelope: FuzzTarget = {
  name: 'envelope',
  corpus: sealed,
  run: (bytes) => {
    const opened = keyring.open(bytes);
    const isAuthentic = sealedTexts.has(lenient.decode(bytes));
    assert('fault' in opened || isAuthentic, 'a modified message must fail authentication');
  },
};

const frames: FuzzTarget = {
  name: 'frames',
  corpus: [utf8.encode('{"a":1}\n{"b":2}\n'), ...plain],
  run: (bytes) => {
    const reader = new FrameReader();
    const lineCount = lenient.decode(bytes).split('\n').length - 1;
    let frameCount = 0;
    // The first byte determines where the stream is split into two chunks.
    const splitAt = (bytes[0] ?? 0) % (bytes.length + 1);
    for (const chunk of [bytes.subarray(0, splitAt), bytes.subarray(splitAt)]) {
      const isAccepted = reader.read(chunk, (frame) => {
        frameCount += 1;
        assert(
          frame.length <= FRAME_BYTES_MAX && !frame.includes(10),
          'a frame must be a single line within the size limit',
        );
      });
      assert(isAccepted, 'frames within the size limit must be accepted');
    }
    assert(frameCount === lineCount, 'each line must produce exactly one frame');
  },
};

const smallDistrict = {
  name: 'town',
  intersections: [
    {
      id: 'x1',
      node: 'n1',
      position: [0, 0],
      conflicts: [['a', 'b']],
      yields: [],
      groups: ['a', 'b'].map((id) => ({
        id,
        kind: 'vehicle',
        minGreenS: 5,
        maxGreenS: 30,
        amberS: 3,
        redClearanceS: 2,
      })),
      stages: [
        { id: 'A', green: ['a'] },
        { id: 'B', green: ['b'] },
      ],
    },
  ],
};

const fullDistrict = {
  ...smallDistrict,
  expect: 1,
  links: [{ from: 'x1', to: 'x1', lengthM: 100, speedMps: 14, lanes: 1, fromGroups: ['a'] }],
  plans: [
    {
      id: 'p',
      cycleS: 60,
      intersections: [{ id: 'x1', offsetS: 0, splits: [{ stage: 'A', splitS: 60 }] }],
    },
  ],
  timing: { beatMs: 320 },
  discovery: { address: '239.255.255.250', port: 5007, tcpPort: 6000 },
};

const district: FuzzTarget = {
  name: 'district',
  corpus: [
    utf8.encode(JSON.stringify(smallDistrict)),
    utf8.encode(JSON.stringify(fullDistrict, null, 1)),
  ],
  run: (bytes) => {
    try {
      const { value, list } = parseBytes('file', bytes, JSON_LIMITS.district);
      const result = checkDistrict(value);
      if ('problems' in result)
        assert(
          list(result.problems).length > 0,
          'a rejected district file must have an error message',
        );
    } catch (error) {
      if (!(error instanceof OperatorError)) throw error;
    }
  },
};

const journalLine = schemaCheck(journalSchema);
const journal: FuzzTarget = {
  name: 'journal',
  corpus: [
    '{"t":1,"node":"n1","kind":"heard","type":"detector.beat","peer":"n2","bytes":90}',
    '{"t":1,"node":"n1","kind":"lamps","intersection":"x1","lamps":{"a":"green","b":"red"}}\n',
    '{"t":2,"node":"n1","kind":"fact","event":{"type":"election.elected","leader":"n1","term":1}}',
    '{"type":"lamps.clear","intersection":"x1"}',
    '1d5bd2a0 1 {"term":1}',
  ].map((line) => utf8.encode(line)),
  run: (bytes) => {
    const text = lenient.decode(bytes);
    try {
      parseJournal(text, 'file');
    } catch (error) {
      // This error is expected: the web UI displays it to the user who opened the file, and keeps
      // running.
      if (!(error instanceof Error) || error instanceof RangeError) throw error;
    }
    parseLineFromNode(text);
    parseLineFromDriver(text);
    decodeRecord(text);
    journalLine.isValid(text);
  },
};

const toBytes = (...bytes: number[]) => Uint8Array.from(bytes);
const traci: FuzzTarget = {
  name: 'traci',
  corpus: [
    toBytes(7, 2, 0, 0, 0, 0, 0),
    toBytes(7, 0, 0, 0, 0, 0, 0, 15, 0, 0, 0, 0, 20, 0, 0, 0, 4, 83, 85, 77, 79),
  ],
  run: (bytes) => {
    for (const commands of [[getVersion], [stepTo(1)]]) {
      try {
        parseResponses(bytes, commands);
      } catch (error) {
        if (!(error instanceof TraciError)) throw error;
      }
    }
  },
};

/** A SUMO network with one signalised junction, at which a minor road joins a street. */
const networkXml = `<net>
<edge id="a"><lane id="a_0" index="0" speed="14" length="90" shape="0,0 90,0"/></edge>
<edge id="b"><lane id="b_0" index="0" speed="14" length="90" shape="99,-90 99,-9" allow="bus"/></edge>
<edge id="c"><lane id="c_0" index="0" speed="14" length="90" shape="100,0 190,0"/></edge>
<tlLogic id="j" type="static" programID="0" offset="0">
<phase duration="30" state="Gr"/><phase duration="3" state="yr" minDur="3" maxDur="9"/>
<phase duration="20" state="rg"/><phase duration="3" state="ry"/></tlLogic>
<junction id="j" type="traffic_light" x="99" y="0" incLanes="a_0 b_0" intLanes="">
<request index="0" response="00" foes="10" cont="0"/><request index="1" response="01" foes="01"/>
</junction>
<connection from="a" to="c" fromLane="0" toLane="0" tl="j" linkIndex="0" dir="s" state="O"/>
<connection from="b" to="c" fromLane="0" toLane="0" tl="j" linkIndex="1" dir="r" state="o"/>
</net>`;
const config =
  '<configuration><input><net-file value="a.net.xml"/><a value="b.xml, c.xml"/></input>' +
  '<time><begin value="0"/><end value="1:00:00:00"/></time></configuration>';

const sumo: FuzzTarget = {
  name: 'sumo',
  corpus: [networkXml, config].map((text) => utf8.encode(text)),
  run: (bytes) => {
    const text = lenient.decode(bytes);
    const readNetwork = () => {
      const reader = createNetworkReader();
      reader.write(text);
      importNetwork(reader.end(), { name: 'town' });
    };
    for (const read of [readNetwork, () => readSumoConfig(text)]) {
      try {
        read();
      } catch (error) {
        if (!(error instanceof NetworkError || error instanceof SumoError)) throw error;
      }
    }
  },
};

export const fuzzTargets: readonly FuzzTarget[] = [
  codec,
  envelope,
  frames,
  district,
  journal,
  traci,
  sumo,
  ...csvTargets,
  ...keyTargets,
  raftTarget,
];
