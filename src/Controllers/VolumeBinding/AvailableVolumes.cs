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
    private readonly VolumePool _pool = new(groupsByNodes: false);

    /// <summary>The new volumes that are about to become available, by class.</summary>
    private readonly SetMap<string, PersistentVolume> _pending = new();

    /// <summary>The volumes of both, by name.</summary>
    private readonly Dictionary<string, PersistentVolume> _byName = [];

    /// <summary>Some available volumes, among which is a best one for the claim; else the pending ones.</summary>
    public PersistentVolume[] Find(PersistentVolumeClaim claim)
    {
        lock (_lock)
        {
            PersistentVolume[] best = [.. _pool.FindAnySmallest(claim, ClaimChoice.NumberOf(claim))];
            return best.Length > 0 ? best : [.. _pending[VolumeMatching.ClassOf(claim) ?? ""]];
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
            if (_byName.Remove(name, out PersistentVolume? before))
            {
                Remove(before);
            }

            if (volume is { Spec.ClaimRef: null, Status.Phase: "Pending" })
            {
                _pending.Add(VolumeMatching.ClassOf(volume), _byName[name] = volume);
            }
            else if (volume is not null && VolumePool.Admits(volume))
            {
                _pool.Add(_byName[name] = volume);
            }
        }
    }

    private void Remove(PersistentVolume volume)
    {
        if (VolumePool.Admits(volume))
        {
            _pool.Remove(volume);
        }
        else
        {
            _pending.Remove(VolumeMatching.ClassOf(volume), volume);
        }
    }
}
