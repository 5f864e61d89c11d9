using System.Runtime.InteropServices;
using Keelson.Client.Caches;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.VolumeBinding;

/// <summary>The volumes that no claim has, so that a claim finds its best without reading all.</summary>
/// <param name="changed">
/// Called with both states of a volume, once lookups have its change. They have it later than the informer.
/// </param>
internal sealed class AvailableVolumes(Action<PersistentVolume> changed) : IObjectHandler<PersistentVolume>
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, VolumePool> _byClass = [];

    /// <summary>The volumes in the pools, by name.</summary>
    private readonly Dictionary<string, PersistentVolume> _pooled = [];

    /// <summary>The new volumes that are about to become available, by name.</summary>
    private readonly Dictionary<string, PersistentVolume> _pending = [];

    /// <summary>Some available volumes, among which is a best one for the claim; else all that are pending.</summary>
    public PersistentVolume[] Find(PersistentVolumeClaim claim)
    {
        lock (_lock)
        {
            VolumePool? pool = _byClass.GetValueOrDefault(VolumeMatching.ClassOf(claim) ?? "");
            PersistentVolume[] best = [.. pool?.FindAnySmallest(claim, ClaimChoice.NumberOf(claim)) ?? []];
            return best.Length > 0 ? best : [.. _pending.Values];
        }
    }

    public void Added(PersistentVolume value)
    {
        Put(value.Metadata.Name, value);
        changed(value);
    }

    public void Updated(PersistentVolume before, PersistentVolume after)
    {
        Added(after);
        changed(before);
    }

    public void Deleted(PersistentVolume last)
    {
        Put(last.Metadata.Name, null);
        changed(last);
    }

    private void Put(string name, PersistentVolume? volume)
    {
        lock (_lock)
        {
            _pending.Remove(name);
            if (_pooled.Remove(name, out PersistentVolume? before))
            {
                Remove(before);
            }

            if (volume is { Spec.ClaimRef: null, Status.Phase: "Pending" })
            {
                _pending[name] = volume;
            }
            else if (volume is not null && VolumePool.Admits(volume))
            {
                (CollectionsMarshal.GetValueRefOrAddDefault(_byClass, VolumeMatching.ClassOf(volume), out _)
                    ??= new(groupsByNodes: false)).Add(_pooled[name] = volume);
            }
        }
    }

    private void Remove(PersistentVolume volume)
    {
        string name = VolumeMatching.ClassOf(volume);
        _byClass[name].Remove(volume);
        if (_byClass[name].IsEmpty)
        {
            _byClass.Remove(name);
        }
    }
}
