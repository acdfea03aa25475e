"""Heap, disk, threads and descriptors of the long-lived processes of the soak test."""
import collections, json, os, subprocess, time

# The last third's peak may exceed the second third's by a tenth, and by this much.
SLACK = {"heap_mib": 8, "disk_mib": 48, "threads": 4, "descriptors": 10}


def live_heap(pid):
    """The histogram follows a full collection."""
    jcmd = os.path.join(os.path.dirname(os.readlink("/proc/%d/exe" % pid)), "jcmd")
    return subprocess.run([jcmd, "-J-XX:TieredStopAtLevel=1", str(pid), "GC.class_histogram"],
                          capture_output=True, text=True, check=True).stdout


def disk_bytes(folder):
    """A file may vanish while du reads, so its exit code does not count."""
    return int(subprocess.run(["du", "-sB1", folder], capture_output=True, text=True).stdout.split()[0])


class Levels:
    def __init__(self, deployment):
        self.deployment = deployment
        self.peak = collections.defaultdict(lambda: [0, 0, 0])

    def sample(self, third):
        witness = self.deployment.witness
        row = {"node disk_mib": disk_bytes(witness.data) >> 20}
        for name, process in ("node", witness), ("archiver", self.deployment.archiver):
            pid = process.process.pid
            histogram = live_heap(pid)
            row[name + " heap_mib"] = int(histogram.split()[-1]) >> 20
            row[name + " threads"] = len(os.listdir("/proc/%d/task" % pid))
            row[name + " descriptors"] = len(os.listdir("/proc/%d/fd" % pid))
            with open(self.deployment.path("%s-heap-%d.txt" % (name, third + 1)), "w") as file:
                file.write(histogram)
        for name, value in row.items():
            self.peak[name][third] = max(self.peak[name][third], value)
        with open(self.deployment.path("levels.jsonl"), "a") as file:
            print(json.dumps({"time": round(time.time()), **row}), file=file)

    def peaks(self):
        return {name: "%d, %d, %d" % tuple(thirds) for name, thirds in sorted(self.peak.items())}

    def growth(self):
        return ["%s grew from %d to %d" % (name, second, last) for name, (_, second, last) in self.peak.items()
                if last > 1.1 * second + SLACK[name.split()[1]]]
