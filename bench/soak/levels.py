"""Heap, disk, threads and descriptors of the long-lived processes of the soak test: one node and the archiver.

They are sampled after each fault. The last third of the run is compared with the second. A leak raises the lowest
sample. For the heap that would not do: after a long cut it is 20 MiB smaller for a minute, which could hide a leak, or
feign one. The disk fills and empties with each compaction, so there the highest sample counts.
"""
import collections, contextlib, json, os, subprocess, time


def lower_quartile(samples):
    return sorted(samples)[len(samples) // 4]


# which sample counts, and by how much it may rise
LIMITS = {"heap_mib": (lower_quartile, 10), "disk_mib": (max, 96), "threads": (min, 3), "descriptors": (min, 8)}


def live_heap(pid):
    """The histogram follows a full collection."""
    jcmd = os.path.join(os.path.dirname(os.readlink("/proc/%d/exe" % pid)), "jcmd")
    return subprocess.run([jcmd, "-J-XX:TieredStopAtLevel=1", str(pid), "GC.class_histogram"],
                          capture_output=True, text=True, check=True).stdout


def disk_bytes(folder):
    """A file may vanish while du reads, so its exit code does not count."""
    return int(subprocess.run(["du", "-sB1", folder], capture_output=True, text=True).stdout.split()[0])


def descriptors(pid, data):
    """Leaves out one for each file in the data directory, since these come and go with the disk's use."""
    targets = []
    for number in os.listdir("/proc/%d/fd" % pid):
        with contextlib.suppress(FileNotFoundError):
            targets.append(os.readlink("/proc/%d/fd/%s" % (pid, number)))
    return len(targets) - len({file for file in targets if file.startswith(data + "/") and os.path.exists(file)})


class Levels:
    def __init__(self, deployment):
        self.deployment = deployment
        self.samples = collections.defaultdict(lambda: ([], [], []))

    def sample(self, third):
        witness = self.deployment.witness
        row = {"node disk_mib": disk_bytes(witness.data) >> 20}
        for name, process in ("node", witness), ("archiver", self.deployment.archiver):
            pid = process.process.pid
            histogram = live_heap(pid)
            row[name + " heap_mib"] = int(histogram.split()[-1]) >> 20
            row[name + " threads"] = len(os.listdir("/proc/%d/task" % pid))
            row[name + " descriptors"] = descriptors(pid, os.path.realpath(witness.data))
            with open(self.deployment.path("%s-heap-%d.txt" % (name, third + 1)), "w") as file:
                file.write(histogram)
        for name, value in row.items():
            self.samples[name][third].append(value)
        with open(self.deployment.path("levels.jsonl"), "a") as file:
            print(json.dumps({"time": round(time.time()), **row}), file=file)

    def ranges(self):
        return {name: ["%d to %d" % (min(third), max(third)) for third in thirds if third]
                for name, thirds in sorted(self.samples.items())}

    def growth(self):
        found = []
        for name, (_, second, last) in self.samples.items():
            pick, slack = LIMITS[name.split()[1]]
            if pick(last) > pick(second) + slack:
                found.append("%s grew from %d to %d" % (name, pick(second), pick(last)))
        return found
