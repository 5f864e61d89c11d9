using System.Runtime.InteropServices;
using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Volumes;

/// <summary>
/// The volumes that no claim has, by class and host, the smallest first. Local volumes are as many as the nodes, so a
/// claim reads only those of the nodes that it tries.
/// </summary>
internal sealed class FreeVolumes
{
    /// <summary>Stands for the host of volumes that are not local.</summary>
    public const string NoHost = "";

    private readonly Dictionary<string, VolumeReach> _byName = [];
    private readonly Dictionary<string, Dictionary<string, List<VolumeReach>>> _byClass = [];

    /// <summary>By host; null if the class has none.</summary>
    public IReadOnlyDictionary<string, List<VolumeReach>>? Of(string storageClass) =>
        _byClass.GetValueOrDefault(storageClass);

    /// <param name="volume">Null if it is gone.</param>
    /// <returns>The hosts that have other free volumes now.</returns>
    public string[] Put(string name, PersistentVolume? volume)
    {
        if (_byName.Remove(name, out VolumeReach? before))
        {
            Remove(before);
        }

        VolumeReach? after = volume is { Spec.ClaimRef: null } ? Add(_byName[name] = new VolumeReach(volume)) : null;
        return [.. new[] { before?.Host, after?.Host }.OfType<string>()];
    }

    private VolumeReach Add(VolumeReach volume)
    {
        var hosts = CollectionsMarshal.GetValueRefOrAddDefault(_byClass, ClassOf(volume), out _) ??= [];
        var volumes = CollectionsMarshal.GetValueRefOrAddDefault(hosts, volume.Host ?? NoHost, out _) ??= [];
        volumes.Insert(~volumes.BinarySearch(volume, VolumeReach.BySize), volume);
        return volume;
    }

    private void Remove(VolumeReach volume)
    {
        var hosts = _byClass[ClassOf(volume)];
        string host = volume.Host ?? NoHost;
        hosts[host].RemoveAt(hosts[host].BinarySearch(volume, VolumeReach.BySize));
        if (hosts[host].Count == 0)
        {
            hosts.Remove(host);
        }

        if (hosts.Count == 0)
        {
            _byClass.Remove(ClassOf(volume));
        }
    }

    private static string ClassOf(VolumeReach volume) => VolumeMatching.ClassOf(volume.Volume);
}
