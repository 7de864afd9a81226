"""Max-pressure control (Varaiya 2013) as an external controller. See docs/study/own-controller.md.

    greenwave drive town.sumocfg --controller "python3 max_pressure.py [PERIOD_S]"

After each period of green, it requests the stage whose queues most exceed the queues that their
vehicles will join at the next signal.
"""

import json
import sys
from collections import Counter, defaultdict

PERIOD_S = float(sys.argv[1]) if len(sys.argv) > 1 else 10
# Saturation flow of a movement that must yield, relative to a protected one.
PERMISSIVE_FLOW = 0.5

# The last decision for each intersection.
decisions = {}
# Vehicle counts summed over all steps, by intersection. They estimate the turning shares.
totals = defaultdict(Counter)


def add_to_totals(step):
    for name, state in step["intersections"].items():
        for queue in state["queues"]:
            totals[name][queue["group"], queue["lane"]] += queue["vehicles"]


def compute_downstream_queue(layout, step, name, group):
    """Returns the mean queue that the vehicles of a signal group join at the next signal."""
    weighted = total = 0
    for link in layout["links"]:
        if link["from"] != name or group not in link.get("fromGroups", []):
            continue
        sums, groups = totals[link["to"]], link.get("toGroups", [])
        total += sum(count for (other, _), count in sums.items() if other in groups)
        for queue in step["intersections"][link["to"]]["queues"]:
            if queue["group"] in groups:
                weighted += queue["vehicles"] * sums[queue["group"], queue["lane"]]
    return weighted / total if total else 0


def choose_stage(layout, step, intersection):
    """Returns the stage with the highest pressure. The current stage wins a tie."""
    name = intersection["id"]
    state = step["intersections"][name]
    weights = []
    for queue in state["queues"]:
        downstream = compute_downstream_queue(layout, step, name, queue["group"])
        weights.append((queue["group"], max(0, queue["vehicles"] - downstream)))

    def rank(stage):
        pressure = 0
        for group, weight in weights:
            if group in stage["green"]:
                pressure += weight
            elif group in stage["permissive"]:
                pressure += weight * PERMISSIVE_FLOW
        return pressure, stage["id"] == state["stage"]

    return max(intersection["stages"], key=rank)["id"]


def decide(layout, step, intersection):
    state = step["intersections"][intersection["id"]]
    last = decisions.get(intersection["id"])
    # A new stage runs for a period, also if Greenwave has chosen it.
    if state["stage"] is not None and state["greenS"] + 0.5 < PERIOD_S:
        return state["stage"]
    if last and last["stage"] == state["stage"] and step["timeS"] - last["atS"] < PERIOD_S:
        return last["wanted"]
    wanted = choose_stage(layout, step, intersection)
    decisions[intersection["id"]] = {"stage": state["stage"], "wanted": wanted, "atS": step["timeS"]}
    return wanted


def main():
    layout = None
    for line in sys.stdin.buffer:
        message = json.loads(line)
        if message["type"] == "layout":
            layout = message
        elif message["type"] == "step":
            add_to_totals(message)
            stages = {one["id"]: decide(layout, message, one) for one in layout["intersections"]}
            # Without the flush, Python would hold the answer in its buffer.
            print(json.dumps({"step": message["step"], "stages": stages}), flush=True)


if __name__ == "__main__":
    main()
