using System.Runtime.InteropServices;
using Keelson.Client;

namespace Keelson.Scheduler.Volumes;

/// <summary>
/// The pods that wait for their volumes, and what was written for them: the next pod must not take the same volume, nor
/// send a claim to another node.
/// </summary>
internal sealed class Reservations
{
    private readonly StorageLookup _stored;
    private readonly Dictionary<string, LinkedListNode<(Reservation Value, TimeSpan Until)>> _byPod = [];

    /// <summary>By deadline.</summary>
    private readonly LinkedList<(Reservation Value, TimeSpan Until)> _all = [];

    /// <summary>By claims, and by volumes, whose keys have no namespace.</summary>
    private readonly Dictionary<ObjectKey, List<Reservation>> _byObject = [];

    private readonly Dictionary<ObjectKey, KubernetesObject> _written = [];
    private readonly HashSet<Reservation> _changed = [];
    private readonly Action<string, PersistentVolume?> _volumeChanged;

    /// <param name="volumeChanged">Gets a volume's name and its assumed state whenever that may have changed.</param>
    public Reservations(StorageLookup stored, Action<string, PersistentVolume?> volumeChanged)
    {
        (_stored, _volumeChanged) = (stored, volumeChanged);
        Assumed = stored with
        {
            Claim = key => Assume(stored.Claim(key)),
            Volume = name => Assume(stored.Volume(name)),
            VolumesOf = claim => ChosenFor(claim).Concat(stored.VolumesOf(claim)).Select(volume => Assume(volume)!),
        };
    }

    /// <summary>The stored state, with all pending writes applied.</summary>
    public StorageLookup Assumed { get; }

    public Reservation? Find(string uid) => _byPod.GetValueOrDefault(uid)?.Value.Value;

    public void Add(Reservation reservation, TimeSpan until)
    {
        LinkedListNode<(Reservation Value, TimeSpan Until)>? earlier = _all.Last;
        while (earlier?.Value.Until > until)
        {
            earlier = earlier.Previous;
        }

        _byPod[reservation.Pod.Metadata.Uid] =
            earlier is null ? _all.AddFirst((reservation, until)) : _all.AddAfter(earlier, (reservation, until));
        foreach (ObjectKey key in reservation.Keys)
        {
            (CollectionsMarshal.GetValueRefOrAddDefault(_byObject, key, out _) ??= []).Add(reservation);
        }

        foreach (KubernetesObject value in reservation.Writes)
        {
            _written[ObjectKey.Of(value)] = value;
            Report(ObjectKey.Of(value));
        }
    }

    /// <returns>False if the pod has no reservation.</returns>
    public bool Remove(string uid)
    {
        if (!_byPod.Remove(uid, out LinkedListNode<(Reservation Value, TimeSpan Until)>? entry))
        {
            return false;
        }

        Reservation reservation = entry.Value.Value;
        _all.Remove(entry);
        foreach (KubernetesObject value in reservation.Writes.Where(
            item => ReferenceEquals(_written.GetValueOrDefault(ObjectKey.Of(item)), item)))
        {
            _written.Remove(ObjectKey.Of(value));
        }

        foreach (ObjectKey key in reservation.Keys)
        {
            // Other pods of the claim have counted on these writes.
            Touch(key);
            if (_byObject[key].Remove(reservation) && _byObject[key].Count == 0)
            {
                _byObject.Remove(key);
            }
        }

        _changed.Remove(reservation);
        return true;
    }

    /// <summary>A claim or a volume has changed.</summary>
    public void Touch(ObjectKey key)
    {
        _changed.UnionWith(_byObject.GetValueOrDefault(key) ?? []);
        Report(key);
    }

    public void TouchNode(string node) =>
        _changed.UnionWith(_all.Select(static entry => entry.Value).Where(reservation => reservation.Node == node));

    /// <summary>Takes a reservation that has ended; null if every reservation is still waiting.</summary>
    /// <param name="nodeOf">Null for a node that is gone.</param>
    /// <param name="error">Null if its claims are bound.</param>
    public Reservation? TakeEnded(Func<string, Node?> nodeOf, TimeSpan now, out string? error)
    {
        while (_changed.Count > 0)
        {
            Reservation next = _changed.First();
            _changed.Remove(next);
            // The caches change concurrently, so check for errors after completeness, on state at least as new.
            bool isComplete = next.IsComplete(_stored);
            error = next.FindError(Assumed, nodeOf(next.Node));
            if (isComplete || error is not null)
            {
                Remove(next.Pod.Metadata.Uid);
                return next;
            }
        }

        error = "context deadline exceeded";
        return _all.First?.Value is var (oldest, until) && until <= now && Remove(oldest.Pod.Metadata.Uid)
            ? oldest
            : null;
    }

    /// <summary>When the oldest has waited too long; null if none waits.</summary>
    public TimeSpan? Deadline => _all.First?.Value.Until;

    private void Report(ObjectKey key)
    {
        if (key.Namespace.Length == 0)
        {
            _volumeChanged(key.Name, Assumed.Volume(key.Name));
        }
    }

    /// <summary>The stored volumes that the claim's pods wait for, whether their writes have arrived or not.</summary>
    private IEnumerable<PersistentVolume> ChosenFor(ObjectKey claim) => (_byObject.GetValueOrDefault(claim) ?? [])
        .SelectMany(static reservation => reservation.Writes).OfType<PersistentVolume>()
        .Select(written => _stored.Volume(written.Metadata.Name)).OfType<PersistentVolume>();

    /// <summary>
    /// A pending write applies only to the version it was based on: any later version either includes it or has made it
    /// fail.
    /// </summary>
    private T? Assume<T>(T? stored)
        where T : KubernetesObject =>
        stored is not null && _written.GetValueOrDefault(ObjectKey.Of(stored)) is T written
        && written.Metadata.ResourceVersion == stored.Metadata.ResourceVersion ? written : stored;
}
