#!/usr/bin/python3
"""Draws what bench/application.py found: memdi's rate as a ratio to Valkey's, with the range of the rounds.

    bench/draw.py bench/results/application-DATE.json docs/application.svg

Needs matplotlib (Debian: python3-matplotlib).
"""
import json, sys

import matplotlib

matplotlib.use("svg")
matplotlib.rcParams["svg.hashsalt"] = "memdi"  # the same result gives the same file
matplotlib.rcParams["svg.fonttype"] = "none"
import matplotlib.pyplot as plot

TITLES = {"mix": "an application's mix", "get": "GET",
          "mget": "MGET of ten keys", "setex": "SET … EX", "limiter": "a rate limiter's script",
          "session": "a session's MULTI", "enqueue": "a queue's MULTI", "BullMQ": "BullMQ",
          "mix with eight shards": "the mix in eight shards"}


def main():
    if len(sys.argv) != 3:
        raise SystemExit(__doc__)
    with open(sys.argv[1]) as file:
        found = json.load(file)
    figure, axes = plot.subplots(figsize=(7, 3.2))
    for work in reversed([work for work in TITLES if work in found]):
        rounds, median = found[work]["rounds"], found[work]["ratios"]["per_second"]
        ratios = [ours["per_second"] / theirs["per_second"] for ours, theirs in zip(rounds["memdi"], rounds["valkey"])]
        axes.barh(TITLES[work], median, color="#1b6ca8")
        axes.plot([min(ratios), max(ratios)], [TITLES[work]] * 2, color="black", linewidth=1)
        axes.text(0.02, TITLES[work], "%.2f" % median, va="center", color="white", fontsize=9)
    axes.axvline(1, color="#b03a3a", linewidth=1)
    axes.set_xlabel("requests per second as a ratio to Valkey: median and range of the rounds", fontsize=9)
    for side in ("top", "right"):
        axes.spines[side].set_visible(False)
    figure.tight_layout()
    figure.savefig(sys.argv[2], metadata={"Date": None})


if __name__ == "__main__":
    main()
