"""
The recorder: an independent safety checker for the lamp states of a district.

It shares no code with the system under test and is written in another language. Its only inputs are
the district file, the JSON lines written by each lamp driver, and the committed rights of way. Each
driver runs on a separate host, so only the recorder sees a shared intersection as a whole. From
each driver it uses only the signal groups that the driver's node controls. All timestamps are on
the test machine's monotonic clock, from which each host's clock differs by a known offset.

It reports four kinds of finding:
- conflicts: two conflicting signal groups are lit together, or one is lit during the other's red
  clearance.
- cuts: a green is shorter than its minimum, an amber is missing or too short, or the following red
  is shorter than the red clearance. This applies even if the node is no longer running. The green
  of a killed node must also pass through amber and red.
- overruns: a signal group is lit outside its right of way or, at an intersection that is not
  shared, is green for longer than its maximum.
- gaps: lamps that must keep cycling are flashing, dark, or red for longer than all other stages can
  last; or a granted green is skipped or shortened.

Usage: recorder.py RECORD.json. Prints one JSON object, and exits with code 1 if there are findings.

Fields of RECORD.json ("?" marks optional fields):
  district  Path of the district file.
  drivers   [{node, file, clockMs, endedMs?}]: each lamp driver process with its journal file, its
            clock offset, and the time at which it was killed.
  serving   [{node, fromMs, untilMs}]: intervals in which a node's lamps must keep cycling.
  sinceMs?  Findings before this time are omitted.
  nowMs     End of the recording.
  deaths?   [{node, atMs}]: nodes that were killed while their lamp drivers kept running.
  agreed?   Paths of files with the committed right-of-way commands, one {group, command, heardMs?}
            per line.
"""
import json
import sys

from recorder_rights import judge_agreed, judge_rights
from recorder_protocol import GREEN, KINDS, LATE_MS, LIT, OUT, STAMP_MS, Findings, commanders, runs

# Maximum error of a node's estimate of the leader's clock, unless the district file overrides it.
CLOCK_BOUND_MS = 200
# Tolerance by which a red may exceed the total duration of all other stages.
RED_SLACK_MS = 2500


def read_changes(driver):
    """Returns a driver's lamp changes as (machine time, intersection, lamps by signal group)."""
    changes = []
    with open(driver['file'], encoding='utf8') as file:
        for text in file:
            try:
                line = json.loads(text)
            except ValueError:
                continue  # The line was truncated when the lamp driver was killed.
            if line.get('kind') == 'lamps':
                at_ms = line['nowMs'] - driver.get('clockMs', 0)
                changes.append((at_ms, line['intersection'], line['lamps']))
    return changes


def spells_of(record, intersection, changes_of):
    """Returns the lamp intervals of each signal group in time order, as [from, until, lamp]."""
    spells = {}
    for group, node in commanders(intersection).items():
        mine = []
        for driver in record['drivers']:
            if driver['node'] != node:
                continue
            mine += [
                (at_ms, lamps.get(group, 'missing'))
                for at_ms, place, lamps in changes_of[driver['file']]
                # Ignore changes after `nowMs`, which some drivers may not have written yet.
                if place == intersection['id'] and at_ms <= record['nowMs']
            ]
            if 'endedMs' in driver:
                # The lamps have no power while their driver is not running.
                mine.append((driver['endedMs'], 'off'))
        mine.sort(key=lambda change: change[0])
        spells[group] = joined(mine, record['nowMs'])
    return spells


def joined(changes, now_ms):
    spells = []
    for at_ms, lamp in changes:
        if spells and spells[-1][2] == lamp:
            continue
        if spells:
            spells[-1][1] = at_ms
        spells.append([at_ms, now_ms, lamp])
    return spells


def lit_spells(spells, group):
    """Returns a signal group's lit intervals as (from, until, lamp, whether its traffic yields).

    Traffic yields during a permissive green and the following amber. When a protected green turns
    permissive, it still counts as protected for the amber and red clearance times, because vehicles
    that have already entered need that long to clear the intersection.
    """
    found = []
    is_permissive = False
    before = None
    for from_ms, until_ms, lamp in spells:
        if (before, lamp) == ('green', 'greenPermissive'):
            left_ms = min(until_ms, from_ms + (group['amberS'] + group['redClearanceS']) * 1000 - STAMP_MS)
            found.append((from_ms, left_ms, lamp, False))
            from_ms = left_ms
        before = lamp
        if lamp in GREEN:
            is_permissive = lamp == 'greenPermissive'
        looks_out = lamp == 'redAmber' or (lamp in GREEN | {'amber'} and is_permissive)
        if lamp in LIT and until_ms > from_ms:
            found.append((from_ms, until_ms, lamp, looks_out))
    return found


def judge_pairs(intersection, spells, findings):
    yields = {tuple(pair) for pair in intersection['yields']}
    groups = {group['id']: group for group in intersection['groups']}
    clearance_ms = {id: group['redClearanceS'] * 1000 for id, group in groups.items()}
    pairs = {tuple(sorted(pair)) for pair in intersection['conflicts'] + intersection['yields']}
    for a, b in sorted(pairs):
        for one in lit_spells(spells[a], groups[a]):
            for other in lit_spells(spells[b], groups[b]):
                if (a, b) in yields and one[3] or (b, a) in yields and other[3]:
                    continue
                judge_two(intersection['id'], (a, one), (b, other), clearance_ms, findings)


def judge_two(place, one, other, clearance_ms, findings):
    (a, first), (b, second) = sorted((one, other), key=lambda two: two[1][0])
    if second[0] < first[1]:
        both_ms = min(first[1], second[1]) - second[0]
        text = f'{place}: {a} {first[2]} and {b} {second[2]} together for {both_ms:.0f} ms'
        findings.tell('conflicts', second[0], text)
    elif second[0] - first[1] < clearance_ms[a] - STAMP_MS:
        apart_ms = second[0] - first[1]
        when = f'{apart_ms:.0f} ms after {a} ended, during its red clearance'
        text = f'{place}: {b} {second[2]} {when}'
        findings.tell('conflicts', second[0], text)


def judge_minima(intersection, spells, findings):
    """Checks the minimum green, amber and red clearance times, even if the node was killed."""
    for group in intersection['groups']:
        name = f"{intersection['id']}: {group['id']}"
        mine = spells[group['id']]
        for k, (from_ms, until_ms, lamp) in enumerate(mine):
            if lamp == 'missing':
                findings.tell('gaps', from_ms, f'{name} is not in its driver\'s record')
            if k + 1 == len(mine) or k == 0 or mine[k + 1][2] == 'off':
                continue
            after = mine[k + 1][2]
            lasted_ms = until_ms - from_ms
            if lamp in GREEN and after not in GREEN:
                if after != 'amber':
                    findings.tell('cuts', until_ms, f'{name} changed from {lamp} to {after}')
                if lasted_ms < group['minGreenS'] * 1000 - LATE_MS:
                    findings.tell('cuts', until_ms, f'{name} was green for {lasted_ms:.0f} ms')
            if lamp == 'amber':
                if after != 'red':
                    findings.tell('cuts', until_ms, f'{name} changed from amber to {after}')
                if lasted_ms < group['amberS'] * 1000 - STAMP_MS:
                    findings.tell('cuts', until_ms, f'{name} was amber for {lasted_ms:.0f} ms')
            if lamp == 'red' and mine[k - 1][2] == 'amber':
                if lasted_ms < group['redClearanceS'] * 1000 - STAMP_MS:
                    text = f'{name} was red for {lasted_ms:.0f} ms after amber'
                    findings.tell('cuts', until_ms, text)


def judge_deaths(intersection, spells, record, findings):
    """Checks that a signal group that was lit when its node was killed proceeded to amber and red.

    `judge_minima` checks the durations of these intervals.
    """
    nodes = commanders(intersection)
    for death in record.get('deaths', []):
        if death['atMs'] < findings.since_ms:
            continue
        for group in (id for id, node in nodes.items() if node == death['node']):
            name = f"{intersection['id']}: {group}"
            mine = [one for one in spells[group] if one[1] > death['atMs']]
            findings.deaths['all'] += 1
            kind = 'green' if mine and mine[0][2] in GREEN else mine[0][2] if mine else 'missing'
            if kind not in ('green', 'amber'):
                continue
            findings.deaths[kind] += 1
            after = [lamp for _, _, lamp in mine if lamp not in GREEN][:2]
            if after != ['amber', 'red'] and 'off' not in after:
                shown = ', '.join(after) or 'nothing'
                text = f'{name} showed {shown} instead of amber and red after its node was killed'
                findings.tell('cuts', death['atMs'], text)


def red_ms_max(intersection, group):
    """Returns the longest allowed red: the other stages' maximum greens plus all stage changes."""
    groups = {one['id']: one for one in intersection['groups']}
    total_s = 0
    for stage in intersection['stages']:
        lit = [groups[id] for id in stage['green'] + stage.get('permissive', [])]
        total_s += max(one['amberS'] + one['redClearanceS'] for one in lit)
        if groups[group] not in lit:
            total_s += max(one['maxGreenS'] for one in lit)
    return total_s * 1000 + RED_SLACK_MS


def judge_serving(intersection, spells, record, findings):
    nodes = commanders(intersection)
    for serving in record['serving']:
        for group in (id for id, node in nodes.items() if node == serving['node']):
            name = f"{intersection['id']}: {group}"
            limit_ms = red_ms_max(intersection, group)
            if not spells[group]:
                findings.tell('gaps', serving['untilMs'], f'{name} has no recorded lamp states')
            for from_ms, until_ms, lamp in spells[group]:
                from_ms = max(from_ms, serving['fromMs'])
                until_ms = min(until_ms, serving['untilMs'])
                if from_ms >= until_ms:
                    continue
                lasted_ms = until_ms - from_ms
                if lamp in OUT or lamp == 'off':
                    findings.tell('gaps', until_ms, f'{name} was {lamp} for {lasted_ms:.0f} ms')
                # Rights of way are granted in advance, so a node that has just rejoined must wait
                # until those of the other nodes have expired.
                has_come = from_ms == serving['fromMs'] and len(set(nodes.values())) > 1
                allowed_ms = limit_ms * 2 if has_come else limit_ms
                if lamp == 'red' and lasted_ms > allowed_ms:
                    limit = f'the limit of {allowed_ms:.0f} ms'
                    text = f'{name} was red for {lasted_ms:.0f} ms, more than {limit}'
                    findings.tell('gaps', until_ms, text)


def judge_maxima(intersection, spells, findings):
    """Checks that no green exceeds the signal group's maximum green time."""
    for group in intersection['groups']:
        name = f"{intersection['id']}: {group['id']}"
        for from_ms, until_ms in runs(spells[group['id']], GREEN):
            if until_ms - from_ms > group['maxGreenS'] * 1000 + LATE_MS:
                text = f'{name} was green for {until_ms - from_ms:.0f} ms, more than its maximum'
                findings.tell('overruns', until_ms, text)


def judge(record):
    with open(record['district'], encoding='utf8') as file:
        district = json.load(file)
    record['clockBoundMs'] = district.get('timing', {}).get('clockBoundMsMax', CLOCK_BOUND_MS)
    findings = Findings(record.get('sinceMs', 0))
    changes_of = {driver['file']: read_changes(driver) for driver in record['drivers']}
    greens = {}
    agreed = 0
    for intersection in district['intersections']:
        spells = spells_of(record, intersection, changes_of)
        for group, mine in spells.items():
            name = f"{intersection['id']}/{group}"
            greens[name] = sum(1 for spell in mine if spell[2] in GREEN)
        judge_pairs(intersection, spells, findings)
        judge_minima(intersection, spells, findings)
        judge_deaths(intersection, spells, record, findings)
        judge_serving(intersection, spells, record, findings)
        if len(set(commanders(intersection).values())) > 1:
            judge_rights(intersection, spells, record, findings)
        else:
            judge_maxima(intersection, spells, findings)
        agreed += judge_agreed(intersection, spells, record, findings)
    return {
        'lines': sum(len(changes) for changes in changes_of.values()),
        'greens': greens,
        'agreed': agreed,
        'deaths': findings.deaths,
        'conflicts': findings.conflicts,
        'cuts': findings.cuts,
        'overruns': findings.overruns,
        'gaps': findings.gaps,
    }


def main():
    with open(sys.argv[1], encoding='utf8') as file:
        verdict = judge(json.load(file))
    print(json.dumps(verdict))
    sys.exit(1 if any(verdict[kind] for kind in KINDS) else 0)


if __name__ == '__main__':
    main()
