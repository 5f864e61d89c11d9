using System.Text;
using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Selection;

/// <summary>
/// Volumes that any claim may take. Those that differ only in name, size and labels are a group, sorted by size, so a
/// claim without a selector reads a few of each group of its class, however many there are.
/// </summary>
/// <param name="groupsByNodes">Whether the volumes of a group also have the same node affinity.</param>
internal sealed class VolumePool(bool groupsByNodes)
{
    private readonly Dictionary<string, SortedDictionary<string, List<PersistentVolume>>> _groupsByClass = [];

    /// <summary>The smallest first, and equals by name.</summary>
    public static Comparer<PersistentVolume> BySize { get; } = Comparer<PersistentVolume>.Create(static (left, right) =>
        VolumeMatching.CapacityOf(left).CompareTo(VolumeMatching.CapacityOf(right)) is not 0 and var order
            ? order
            : string.CompareOrdinal(left.Metadata.Name, right.Metadata.Name));

    /// <summary>Whether a volume belongs in a pool.</summary>
    public static bool Admits(PersistentVolume volume) =>
        volume is { Spec.ClaimRef: null, Status.Phase: "Available", Metadata.DeletionTimestamp: null };

    public void Add(PersistentVolume volume)
    {
        (string storageClass, string key) = (VolumeMatching.ClassOf(volume), GroupOf(volume));
        var groups = _groupsByClass.GetValueOrDefault(storageClass)
            ?? (_groupsByClass[storageClass] = new(StringComparer.Ordinal));
        List<PersistentVolume> group = groups.GetValueOrDefault(key) ?? (groups[key] = []);
        group.Insert(~group.BinarySearch(volume, BySize), volume);
    }

    /// <param name="volume">The volume as it was added.</param>
    public void Remove(PersistentVolume volume)
    {
        (string storageClass, string key) = (VolumeMatching.ClassOf(volume), GroupOf(volume));
        var groups = _groupsByClass[storageClass];
        groups[key].RemoveAt(groups[key].BinarySearch(volume, BySize));
        if (groups[key].Count == 0)
        {
            groups.Remove(key);
        }

        if (groups.Count == 0)
        {
            _groupsByClass.Remove(storageClass);
        }
    }

    /// <summary>The smallest volumes of each group that suit a claim.</summary>
    /// <param name="count">At most so many of a group.</param>
    public IEnumerable<PersistentVolume> FindSmallest(PersistentVolumeClaim claim, int count) =>
        GroupsFor(claim).SelectMany(
            group => FindSuiting(group, claim, 0, group.Count).Take(count), static (group, index) => group[index]);

    /// <summary>One of the smallest volumes of each group that suit a claim.</summary>
    /// <param name="choice">Picks among volumes of the same size.</param>
    public IEnumerable<PersistentVolume> FindAnySmallest(PersistentVolumeClaim claim, uint choice)
    {
        foreach (List<PersistentVolume> group in GroupsFor(claim))
        {
            foreach (int first in FindSuiting(group, claim, 0, group.Count).Take(1))
            {
                int end = CountWhile(group, size => size <= VolumeMatching.CapacityOf(group[first]));
                int chosen = first + (int)(choice % (end - first));
                yield return group[FindSuiting(group, claim, chosen, end).FirstOrDefault(first)];
            }
        }
    }

    /// <summary>The positions of the volumes that suit a claim, within a part of a group.</summary>
    private static IEnumerable<int> FindSuiting(
        List<PersistentVolume> group, PersistentVolumeClaim claim, int start, int end)
    {
        int first = Math.Max(start, CountWhile(group, size => size < VolumeMatching.RequestOf(claim)));
        return Enumerable.Range(first, end - first).Where(index => VolumeMatching.Suits(group[index], claim));
    }

    private static int CountWhile(List<PersistentVolume> group, Func<Quantity, bool> isSmall)
    {
        (int low, int high) = (0, group.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = isSmall(VolumeMatching.CapacityOf(group[middle])) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private IEnumerable<List<PersistentVolume>> GroupsFor(PersistentVolumeClaim claim) =>
        _groupsByClass.GetValueOrDefault(VolumeMatching.ClassOf(claim) ?? "")?.Values
            .Where(group => VolumeMatching.Fits(group[^1], claim)) ?? [];

    private string GroupOf(PersistentVolume volume)
    {
        PersistentVolumeSpec spec = volume.Spec;
        var key = new StringBuilder().AppendJoin(' ', spec.VolumeMode, spec.VolumeAttributesClassName, "")
            .AppendJoin(',', spec.AccessModes ?? []);
        if (groupsByNodes && spec.NodeAffinity?.Required?.NodeSelectorTerms is { } terms)
        {
            key.Append('\n').AppendJoin('\n', terms.Select(
                static term => $"{TextOf(term.MatchExpressions)};{TextOf(term.MatchFields)}"));
        }

        return key.ToString();
    }

    private static string TextOf(List<NodeSelectorRequirement>? all) => string.Join(
        ' ', (all ?? []).Select(static one => $"{one.Key} {one.Operator} ({string.Join(',', one.Values ?? [])})"));
}
