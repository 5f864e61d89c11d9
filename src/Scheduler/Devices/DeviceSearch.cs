using Keelson.Client;
using Keelson.Objects.ResourceV1;

namespace Keelson.Scheduler.Devices;

/// <summary>
/// Chooses devices on one node for all requests of a pod. Requests, alternatives and devices are tried in their order
/// and taken back where they lead nowhere, so the result is the first one that upstream finds
/// (dynamic-resource-allocation, structured/internal: allocator.go).
/// </summary>
/// <param name="requests">Each with its alternatives.</param>
internal sealed class DeviceSearch(
    RequestAlternative[][] requests, Node node, DevicePool[] pools, DeviceUsage usage, SearchBudget budget)
{
    private readonly Dictionary<RequestAlternative, DeviceChoice[]> _candidates = [];
    private readonly List<DeviceChoice> _chosen = [];

    public static SchedulingException Fail(string why) => new($"running \"DynamicResources\" filter plugin: {why}");

    /// <summary>Null if there is no solution, or if the budget has run out.</summary>
    /// <exception cref="SchedulingException">A claim or a class is at fault.</exception>
    public List<DeviceChoice>? Find()
    {
        RequireFewEnough();
        if (HasEnough())
        {
            return Satisfy(0) ? _chosen : null;
        }

        string? error = _candidates.Values.SelectMany(static all => all).FirstOrDefault(
            static choice => choice.Error is not null)?.Error;
        return error is null ? null : throw Fail(error);
    }

    private static bool Agree(DeviceConstraint constraint, OfferedDevice device, OfferedDevice other) =>
        constraint.MatchAttribute is { } same
            ? device.FindAttribute(same)!.DeepEquals(other.FindAttribute(same))
            : !device.FindAttribute(constraint.DistinctAttribute!)!.DeepEquals(
                other.FindAttribute(constraint.DistinctAttribute!));

    /// <summary>Admin access does not wait for other claims, but one claim gets no device twice.</summary>
    private static bool Excludes(DeviceChoice earlier, DeviceChoice next) => earlier.Device == next.Device
        && !next.Device.IsShareable && (!next.Ask.IsAdmin || earlier.Ask.Claim == next.Ask.Claim);

    private long CountOf(RequestAlternative ask) => ask.Count ?? CandidatesOf(ask).Length;

    private void RequireFewEnough()
    {
        foreach (var claim in requests.Where(static ways => ways.Length > 0).GroupBy(static ways => ways[0].Claim))
        {
            long count = claim.Sum(ways => Math.Min(ways.Min(CountOf), int.MaxValue));
            if (count > DeviceClaims.DevicesMax)
            {
                throw Fail($"claim {ObjectKey.Of(claim.Key)}: number of requested devices {count} exceeds the claim "
                    + $"limit of {DeviceClaims.DevicesMax}");
            }
        }
    }

    /// <summary>Counting rules out what would otherwise fail only after every combination was tried.</summary>
    private bool HasEnough()
    {
        if (!Array.TrueForAll(requests, ways => Array.Exists(ways, ask => CandidatesOf(ask).Length >= CountOf(ask))))
        {
            return false;
        }

        RequestAlternative[] exclusive =
        [
            .. requests.Where(static ways => ways is [{ IsAdmin: false }]).Select(static ways => ways[0])
                .Where(ask => !Array.Exists(CandidatesOf(ask), static choice => choice.Device.IsShareable)),
        ];
        return exclusive.Length < 2 || exclusive.Sum(CountOf)
            <= exclusive.SelectMany(CandidatesOf).DistinctBy(static choice => choice.Device).Count();
    }

    private bool Satisfy(int request)
    {
        if (request == requests.Length)
        {
            return true;
        }

        foreach (RequestAlternative ask in requests[request])
        {
            long count = CountOf(ask);
            if (count > 0 && count <= DeviceClaims.DevicesMax - _chosen.Count(choice => choice.Ask.Claim == ask.Claim)
                && Choose(request, CandidatesOf(ask), (int)count))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Each device is followed only by later ones: their order within a request means nothing.</summary>
    private bool Choose(int request, ReadOnlySpan<DeviceChoice> candidates, int count)
    {
        if (count == 0)
        {
            return Satisfy(request + 1);
        }

        for (int index = 0; index <= candidates.Length - count && budget.Spend(1 + _chosen.Count); index++)
        {
            if (CanAdd(candidates[index]))
            {
                _chosen.Add(candidates[index]);
                if (Choose(request, candidates[(index + 1)..], count - 1))
                {
                    return true;
                }

                _chosen.RemoveAt(_chosen.Count - 1);
            }
        }

        return false;
    }

    private bool CanAdd(DeviceChoice next)
    {
        if (!IsAvailable(next.Ask, next.Device) || _chosen.Exists(earlier => Excludes(earlier, next)))
        {
            return false;
        }

        if (next.Error is { } error)
        {
            throw Fail(error);
        }

        return HasCapacity(next) && HasCounters(next.Device) && (KeepsConstraints(next) || (next.Ask.Count is null
            ? throw next.Ask.Fail(
                $"cannot add device {next.Device.Id} because a claim constraint would not be satisfied")
            : false));
    }

    private bool IsAvailable(RequestAlternative ask, OfferedDevice device) => ask.Tolerates(device)
        && (ask.IsAdmin || !(device.IsShareable ? usage.IsTaken(device.Id) : usage.IsInUse(device.Id)));

    private bool HasCapacity(DeviceChoice next) => next.Shares?.All(share =>
        _chosen.Where(earlier => earlier.Device == next.Device).Aggregate(
            share.Value + usage.ConsumedOf(next.Device.Id, share.Key), (sum, earlier) =>
                sum + earlier.Shares![share.Key])
        <= next.Device.Spec.Capacity![share.Key].Value) != false;

    /// <summary>A device takes from its pool's counters once, however many use it.</summary>
    private bool HasCounters(OfferedDevice device)
    {
        if (device.Spec.ConsumesCounters is null || usage.IsInUse(device.Id))
        {
            return true;
        }

        var taken = _chosen.Select(static choice => choice.Device).Append(device).Distinct()
            .Where(other => other.Pool == device.Pool && !usage.IsInUse(other.Id))
            .SelectMany(DevicePool.CountersOf).ToLookup(static counter => counter.Key, static counter => counter.Value);
        return budget.Spend(taken.Sum(static amounts => amounts.Count())) && DevicePool.CountersOf(device).All(
            counter => taken[counter.Key].Aggregate(Quantity.Add) <= device.Pool.LeftOf(counter.Key, usage));
    }

    private bool KeepsConstraints(DeviceChoice next) => Array.TrueForAll(
        next.Ask.Constraints,
        constraint =>
            next.Device.FindAttribute(constraint.MatchAttribute ?? constraint.DistinctAttribute ?? "") is not null
            && _chosen.TrueForAll(earlier =>
                !earlier.Ask.Constraints.Contains(constraint) || Agree(constraint, next.Device, earlier.Device)));

    private DeviceChoice[] CandidatesOf(RequestAlternative ask)
    {
        if (!_candidates.TryGetValue(ask, out DeviceChoice[]? found))
        {
            _candidates[ask] = found = [.. ask.Count is null ? FindAll(ask) : FindFree(ask)];
        }

        return found;
    }

    private IEnumerable<DeviceChoice> FindFree(RequestAlternative ask) =>
        pools.Where(static pool => pool.IsComplete && pool.IsValid).SelectMany(pool => pool.DevicesOn(node))
            .TakeWhile(_ => budget.Spend(1)).Where(device => IsAvailable(ask, device))
            .Select(device => Match(ask, device)).OfType<DeviceChoice>();

    /// <summary>Includes devices in use: a request for all devices fails if one is taken.</summary>
    private IEnumerable<DeviceChoice> FindAll(RequestAlternative ask) =>
        Array.Find(pools, static pool => !pool.IsComplete || !pool.IsValid) is { } unusable
            ? throw ask.Fail($"asks for all devices, but resource pool {unusable} is currently "
                + (unusable.IsComplete ? "invalid" : "being updated"))
            : pools.SelectMany(pool => pool.DevicesOn(node)).TakeWhile(_ => budget.Spend(1))
                .Select(device => Match(ask, device)).OfType<DeviceChoice>()
                .Select(static choice => choice.Error is null ? choice : throw Fail(choice.Error));

    private DeviceChoice? Match(RequestAlternative ask, OfferedDevice device)
    {
        if (!ask.Selects(device, budget, out string? error))
        {
            return error is null ? null : new(ask, device, null) { Error = error };
        }

        return ask.Capacity is null && !device.IsShareable ? new(ask, device, null)
            : CapacityShares.Of(device.Spec, ask.Capacity) is { } shares
                ? new(ask, device, device.IsShareable ? shares : null)
            : null;
    }
}
