"""
Definitions shared by the recorder's modules: sets of lamp states, timing tolerances, and the
mapping from signal groups to nodes.
"""
# Lamp states in which traffic is moving or about to move.
LIT = {'green', 'greenPermissive', 'amber', 'redAmber', 'flashingAmber'}
GREEN = {'green', 'greenPermissive'}
OUT = {'flashingAmber', 'flashingRed', 'dark'}
# Tolerance for the timestamp of a lamp change, because timers may fire late.
STAMP_MS = 50
# Tolerance for a green that a late timer has shortened, because its right of way ends on time.
LATE_MS = 300


def commanders(intersection):
    """Returns the node that controls each signal group."""
    if 'node' in intersection:
        return {group['id']: intersection['node'] for group in intersection['groups']}
    return dict(intersection['nodes'])


def runs(spells, lamps):
    """Returns the maximal intervals during which any of the states in `lamps` was shown."""
    found = []
    for from_ms, until_ms, lamp in spells:
        if lamp in lamps and found and found[-1][1] == from_ms:
            found[-1][1] = until_ms
        elif lamp in lamps:
            found.append([from_ms, until_ms])
    return found


KINDS = ('conflicts', 'cuts', 'overruns', 'gaps')


class Findings:
    def __init__(self, since_ms):
        self.since_ms = since_ms
        self.conflicts = []
        self.cuts = []
        self.overruns = []
        self.gaps = []
        self.deaths = {'all': 0, 'green': 0, 'amber': 0}

    def tell(self, kind, at_ms, text):
        if at_ms >= self.since_ms:
            getattr(self, kind).append({'atMs': round(at_ms), 'text': text})
