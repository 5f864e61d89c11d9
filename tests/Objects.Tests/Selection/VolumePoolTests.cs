using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Objects.Tests.Selection;

/// <summary>Goal: a pool finds what a search of all its volumes would.</summary>
public sealed class VolumePoolTests
{
    private static readonly List<string>[] Modes = [["ReadWriteOnce"], ["ReadWriteOnce", "ReadOnlyMany"]];
    private static readonly string[] Classes = ["", "fast"];

    [Test]
    public void Claim_WhileVolumesComeAndGo_FindsTheSmallestOfEachGroup([Values] bool groupsByNodes)
    {
        (var random, var pool) = (new Random(1), new VolumePool(groupsByNodes));
        Dictionary<string, PersistentVolume> all = [];
        for (int step = 0; step < 1000; step++)
        {
            string name = $"v{random.Next(150)}";
            if (all.Remove(name, out PersistentVolume? before))
            {
                pool.Remove(before);
            }
            else
            {
                pool.Add(all[name] = NewVolume(name, random));
            }

            PersistentVolumeClaim claim = NewClaim(random);
            PersistentVolume[][] groups =
            [
                .. all.Values.Where(volume => VolumeMatching.Suits(volume, claim)).Order(VolumePool.BySize)
                    .GroupBy(volume => GroupOf(volume, groupsByNodes), static (_, group) => group.ToArray()),
            ];
            Assert.That(pool.FindSmallest(claim, 2), Is.EquivalentTo(groups.SelectMany(static group => group.Take(2))));
            (string, Quantity) Describe(PersistentVolume volume) =>
                (GroupOf(volume, groupsByNodes), VolumeMatching.CapacityOf(volume));
            Assert.That(
                pool.FindAnySmallest(claim, (uint)step).Where(one => VolumeMatching.Suits(one, claim)).Select(Describe),
                Is.EquivalentTo(groups.Select(group => Describe(group[0]))));
        }
    }

    [Test]
    public void Claims_WithOtherChoices_GetOtherVolumesOfTheSameSize()
    {
        var pool = new VolumePool(groupsByNodes: false);
        foreach (string name in (string[])["a", "b", "c"])
        {
            pool.Add(NewVolume(name, new Random(1)));
        }

        PersistentVolumeSpec spec = NewVolume("", new Random(1)).Spec;
        PersistentVolumeClaim claim =
            new() { Spec = { StorageClassName = spec.StorageClassName, VolumeMode = spec.VolumeMode } };
        Assert.That(
            Enumerable.Range(0, 4).Select(choice => pool.FindAnySmallest(claim, (uint)choice).Single().Metadata.Name),
            Is.EqualTo(["a", "b", "c", "a"]));
    }

    private static string GroupOf(PersistentVolume volume, bool hasNodes) =>
        $"{volume.Spec.AccessModes!.Count} {(hasNodes ? volume.Metadata.Labels!["zone"] : "")}";

    private static PersistentVolume NewVolume(string name, Random random)
    {
        string zone = $"{random.Next(3)}";
        NodeSelectorTerm term = new() { MatchExpressions = [new() { Key = "zone", Operator = "In", Values = [zone] }] };
        return new()
        {
            Metadata = { Name = name, Labels = new() { ["zone"] = zone } },
            Spec =
            {
                StorageClassName = Classes[random.Next(2)],
                AccessModes = Modes[random.Next(2)],
                Capacity = new() { ["storage"] = Quantity.Parse($"{random.Next(1, 5)}") },
                VolumeMode = random.Next(4) == 0 ? "Block" : "Filesystem",
                NodeAffinity = new() { Required = new() { NodeSelectorTerms = [term] } },
            },
            Status = { Phase = "Available" },
        };
    }

    private static PersistentVolumeClaim NewClaim(Random random) => new()
    {
        Spec =
        {
            StorageClassName = Classes[random.Next(2)],
            AccessModes = Modes[random.Next(2)],
            Resources = { Requests = new() { ["storage"] = Quantity.Parse($"{random.Next(1, 6)}") } },
            VolumeMode = random.Next(4) == 0 ? "Block" : null,
            Selector = random.Next(3) == 0 ? new LabelSelector { MatchLabels = new() { ["zone"] = "1" } } : null,
        },
    };
}
