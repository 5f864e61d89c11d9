using Keelson.Objects.StorageV1;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: among the free volumes of many nodes, a claim gets the right one without reading all.</summary>
[Category("Long")]
public sealed class FreeVolumeTests
{
    private const int Small = Placement.CandidatesMax + 100;

    [TestCase(1, true, typeof(Decision.Reserve))]
    [TestCase(2, true, typeof(Decision.Wait))]
    [TestCase(1, false, typeof(Decision.Reserve))]
    [TestCase(2, false, typeof(Decision.Wait))]
    public void Claim_AmongTenTimesTheVolumes_AllocatesNoMore(int size, bool areLocal, Type expected)
    {
        long BytesOfLast(int nodes)
        {
            var cluster = new LocalDisks(nodes, areLocal);
            long before = 0;
            // The first search of a node allocates its results.
            for (int index = 0; index < 15; index++)
            {
                cluster.PutVolume($"new{index}", areLocal ? $"n{index}" : null, 1);
                before = GC.GetAllocatedBytesForCurrentThread();
                Assert.That(cluster.Schedule(size), Is.TypeOf(expected));
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.That(BytesOfLast(Small) * 1.5, Is.GreaterThan(BytesOfLast(10 * Small)));
    }

    /// <summary>Few volumes are large enough, so the scheduler keeps what it found out for earlier pods.</summary>
    [Test]
    public void Claims_WhileVolumesComeAndGo_GetTheSmallestOfANode_OrWaitIfThereIsNone([Range(1, 3)] int seed)
    {
        (var random, var cluster) = (new Random(seed), new LocalDisks(Small));
        List<Reservation> pending = [];
        for (int step = 0; step < 200; step++)
        {
            string name = $"large{random.Next(8)}";
            if (!pending.Exists(reservation => VolumeOf(reservation) == name))
            {
                cluster.PutVolume(name, random.Next(8) == 0 ? null : $"n{random.Next(4)}", random.Next(5));
            }

            if (pending.Count > 0 && random.Next(3) == 0)
            {
                cluster.Scheduler.RemovePod(pending[0].Pod.Metadata.Uid);
                pending.RemoveAt(0);
            }

            int size = random.Next(2, 5);
            var fitting = cluster.Disks.Where(disk => disk.Value.Size >= size)
                .ExceptBy(pending.Select(VolumeOf), static disk => disk.Key)
                .OrderBy(static disk => disk.Value.Size).ThenBy(static disk => disk.Key).ToList();
            if (cluster.Schedule(size) is Decision.Reserve { Reservation: var made })
            {
                Assert.That(
                    VolumeOf(made), Is.EqualTo(fitting.Find(disk => (disk.Value.Host ?? made.Node) == made.Node).Key));
                pending.Add(made);
            }
            else
            {
                Assert.That(fitting, Is.Empty, $"step {step}");
            }
        }
    }

    private static string VolumeOf(Reservation reservation) => reservation.Writes.Single().Metadata.Name;

    /// <summary>Nodes with a volume of size 1 each. A claim's name begins with its size.</summary>
    private sealed class LocalDisks
    {
        private readonly Dictionary<string, PersistentVolume> _volumes = [];
        private int _number;

        public LocalDisks(int nodes, bool areLocal = true)
        {
            var local = new StorageClass
            {
                Metadata = { Name = "local" },
                Provisioner = "kubernetes.io/no-provisioner",
                VolumeBindingMode = "WaitForFirstConsumer",
            };
            Scheduler = new SchedulerCore(new(), new TestRandom(1), new StorageLookup
            {
                Claim = static key => Samples.Read<PersistentVolumeClaim>($$"""
                    {'metadata':{'name':'{{key.Name}}','namespace':'{{key.Namespace}}','uid':'{{key.Name}}'},
                    'spec':{'storageClassName':'local','resources':{'requests':{'storage':'{{key.Name[0]}}'} } } }
                    """),
                Volume = _volumes.GetValueOrDefault,
                Class = _ => local,
            });
            for (int index = 0; index < nodes; index++)
            {
                Scheduler.PutNode(Samples.Node($"n{index}"));
                PutVolume($"small{index}", areLocal ? $"n{index}" : null, 1);
            }
        }

        public SchedulerCore Scheduler { get; }

        public Dictionary<string, (string? Host, int Size)> Disks { get; } = [];

        /// <param name="host">Null if all nodes reach it.</param>
        /// <param name="size">0 deletes it.</param>
        public void PutVolume(string name, string? host, int size)
        {
            PersistentVolume volume = Samples.Read<PersistentVolume>($$"""
                {'metadata':{'name':'{{name}}','resourceVersion':'{{++_number}}'},'status':{'phase':'Available'},
                'spec':{'storageClassName':'local','capacity':{'storage':'{{size}}'},'nodeAffinity':{'required':{
                'nodeSelectorTerms':[{'matchExpressions':[
                {'key':'kubernetes.io/hostname','operator':'In','values':['{{host}}']}]}]} } } }
                """);
            if (host is null)
            {
                volume.Spec.NodeAffinity = null;
            }

            (_volumes[name], Disks[name]) = (volume, (host, size));
            if (size == 0)
            {
                _volumes.Remove(name);
            }

            Scheduler.VolumeChanged(volume);
        }

        /// <summary>Decides about a new pod with a new claim. A pod that has to wait is deleted.</summary>
        public Decision Schedule(int size)
        {
            Pod pod = Samples.Pod("", RefusedPods.Claiming($"{size}-{++_number}"));
            Scheduler.PutPod(pod, TimeSpan.Zero);
            Decision decision = Scheduler.Next(TimeSpan.Zero)!;
            if (decision is Decision.Wait)
            {
                Scheduler.RemovePod(pod.Metadata.Uid);
            }

            return decision;
        }
    }
}
