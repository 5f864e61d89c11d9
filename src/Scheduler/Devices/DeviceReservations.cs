using Keelson.Client;
using Keelson.Objects.Selection;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Devices;

/// <summary>The pods between the choice of their devices and their binding.</summary>
internal sealed class DeviceReservations(ClaimTracker tracker)
{
    private readonly Dictionary<string, DeviceReservation> _byPod = new(StringComparer.Ordinal);

    /// <summary>Reservations that are written and wait for binding conditions, by their claims.</summary>
    private readonly SetMap<ObjectKey, DeviceReservation> _waiting = new();

    /// <summary>A reservation that has ended stays until it reaches the top.</summary>
    private readonly PriorityQueue<DeviceReservation, TimeSpan> _deadlines = new();

    private readonly HashSet<DeviceReservation> _changed = [];

    /// <summary>No later than when a wait has lasted too long; null if none has begun.</summary>
    public TimeSpan? Deadline => _deadlines.TryPeek(out _, out TimeSpan first) ? first : null;

    public DeviceReservation? Find(string uid) => _byPod.GetValueOrDefault(uid);

    public void Add(DeviceReservation reservation)
    {
        _byPod[reservation.Pod.Metadata.Uid] = reservation;
        foreach (ClaimUse use in reservation.Claims.Where(static use => use.IsNew))
        {
            tracker.Hold(use);
        }
    }

    /// <summary>The pod no longer needs its devices, or is bound. Writes that have begun still hold them.</summary>
    public void Remove(string uid)
    {
        if (_byPod.Remove(uid, out DeviceReservation? reservation) && !reservation.IsBeingWritten)
        {
            Release(reservation);
        }
    }

    /// <returns>False if the pod no longer has this reservation.</returns>
    public bool EndWrite(DeviceReservation reservation, bool isWritten, TimeSpan now)
    {
        reservation.IsBeingWritten = false;
        if (Find(reservation.Pod.Metadata.Uid) != reservation)
        {
            Release(reservation);
            return false;
        }

        if (isWritten && reservation.HasConditions)
        {
            _deadlines.Enqueue(reservation, now + reservation.Timeout);
            foreach (ClaimUse use in reservation.Claims)
            {
                _waiting.Add(use.Key, reservation);
            }
        }

        _changed.Add(reservation);
        return true;
    }

    public void Touch(ObjectKey claim) => _changed.UnionWith(_waiting[claim]);

    /// <summary>Takes a reservation that has ended; null if every reservation is still waiting.</summary>
    /// <param name="error">Null if the pod can be bound.</param>
    /// <param name="culprit">The claim whose devices did not get ready.</param>
    public DeviceReservation? TakeEnded(TimeSpan now, out string? error, out ResourceClaim? culprit)
    {
        (error, culprit) = (null, null);
        while (_changed.Count > 0)
        {
            DeviceReservation next = _changed.First();
            _changed.Remove(next);
            if (!next.HasConditions || HasEnded(next, out error, out culprit))
            {
                Remove(next.Pod.Metadata.Uid);
                return next;
            }
        }

        while (Deadline <= now)
        {
            if (_deadlines.Dequeue() is var late && Find(late.Pod.Metadata.Uid) == late)
            {
                culprit = late.Claims.Select(use => tracker.Find(use.Key)).OfType<ResourceClaim>()
                    .FirstOrDefault(static claim => !DeviceReservation.IsReady(claim));
                error = "device binding timeout";
                Remove(late.Pod.Metadata.Uid);
                return late;
            }
        }

        return null;
    }

    private bool HasEnded(DeviceReservation reservation, out string? error, out ResourceClaim? culprit)
    {
        (error, culprit) = (null, null);
        bool isReady = true;
        foreach (ClaimUse use in reservation.Claims)
        {
            if (tracker.Find(use.Key) is not { } claim || ClaimLookup.VersionOf(claim) < use.SettledAt)
            {
                isReady = false;
            }
            else if (!DeviceClaims.IsReservedFor(claim, reservation.Pod) || DeviceReservation.HasFailed(claim))
            {
                (error, culprit) = ($"claim {use.Key.Name} failed to bind", claim);
                return true;
            }
            else
            {
                isReady &= DeviceReservation.IsReady(claim);
            }
        }

        return isReady;
    }

    private void Release(DeviceReservation reservation)
    {
        _changed.Remove(reservation);
        foreach (ClaimUse use in reservation.Claims)
        {
            _waiting.Remove(use.Key, reservation);
            if (use.IsNew)
            {
                tracker.Release(use);
            }
        }
    }
}
