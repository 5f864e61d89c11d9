using System.Runtime.InteropServices;
using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Volumes;

/// <summary>
/// The volumes that any claim may take, by class. Local volumes are as many as the nodes, so they are kept by host, the
/// smallest first, and a claim reads only those of the nodes that it tries.
/// </summary>
internal sealed class FreeVolumes
{
    private readonly Dictionary<string, VolumeReach> _byName = [];
    private readonly Dictionary<string, Dictionary<string, List<VolumeReach>>> _local = [];
    private readonly VolumePool _others = new(groupsByNodes: true);

    /// <summary>By host; null if the class has none.</summary>
    public IReadOnlyDictionary<string, List<VolumeReach>>? LocalOf(string storageClass) =>
        _local.GetValueOrDefault(storageClass);

    /// <summary>Volumes that are not local: for each set of nodes, the smallest that suit a claim.</summary>
    /// <param name="count">How many the claims of one pod may take.</param>
    public IEnumerable<VolumeReach> FindOthers(PersistentVolumeClaim claim, int count) =>
        _others.FindSmallest(claim, count).Select(volume => _byName[volume.Metadata.Name]);

    /// <param name="volume">Null if the volume is gone.</param>
    /// <returns>The hosts whose local volumes have changed.</returns>
    public string[] Put(string name, PersistentVolume? volume)
    {
        if (_byName.Remove(name, out VolumeReach? before))
        {
            Remove(before);
        }

        VolumeReach? after =
            volume is not null && VolumePool.Admits(volume) ? Add(_byName[name] = new VolumeReach(volume)) : null;
        return [.. new[] { before?.Host, after?.Host }.OfType<string>()];
    }

    private VolumeReach Add(VolumeReach volume)
    {
        if (volume.Host is not { } host)
        {
            _others.Add(volume.Volume);
            return volume;
        }

        string name = VolumeMatching.ClassOf(volume.Volume);
        var hosts = CollectionsMarshal.GetValueRefOrAddDefault(_local, name, out _) ??= [];
        var volumes = CollectionsMarshal.GetValueRefOrAddDefault(hosts, host, out _) ??= [];
        volumes.Insert(~volumes.BinarySearch(volume, VolumeReach.BySize), volume);
        return volume;
    }

    private void Remove(VolumeReach volume)
    {
        if (volume.Host is not { } host)
        {
            _others.Remove(volume.Volume);
            return;
        }

        string name = VolumeMatching.ClassOf(volume.Volume);
        var hosts = _local[name];
        hosts[host].RemoveAt(hosts[host].BinarySearch(volume, VolumeReach.BySize));
        if (hosts[host].Count == 0)
        {
            hosts.Remove(host);
        }

        if (hosts.Count == 0)
        {
            _local.Remove(name);
        }
    }
}
