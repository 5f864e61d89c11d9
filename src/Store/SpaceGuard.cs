using Keelson.Store.Host.Proposals;

namespace Keelson.Store;

/// <summary>
/// Keeps a cache or a hub from filling its store. It measures the store now and then, and adds the writes that a
/// measurement may lack. It compacts nothing, because the history is the program's.
/// </summary>
/// <param name="warn">Logs a shortage. It is called at most once a minute for each use.</param>
internal sealed class SpaceGuard(IKeelsonStore store, TimeProvider time, Action<SpaceUse, string> warn)
{
    /// <summary>About what a store needs for a write besides its keys and values.</summary>
    private const int WriteOverheadBytes = 256;

    /// <summary>Each instance measures again after this part of the reserve, so that many can share a store.</summary>
    private const int StrideDivisor = 32;

    /// <summary>
    /// Other instances may be writing as many entries at the same moment, which no measurement shows.
    /// </summary>
    private const int InstancesAssumed = 4;

    private static readonly TimeSpan MeasurementAgeMax = TimeSpan.FromSeconds(1);

    /// <summary>etcd counts a write when its backend commits, every 100 ms (3.5, mvcc/backend/backend.go).</summary>
    private static readonly TimeSpan CountingDelay = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private readonly RareWarning _entriesWarning = new(time);
    private readonly RareWarning _messagesWarning = new(time);
    private SpaceSample? _latest;

    /// <summary>How much may be written on one measurement.</summary>
    private long _strideBytes;

    // Totals of bytes: of all writes that were allowed, of those that have ended, and of those that the store counts.
    private long _claimed;
    private long _finished;
    private long _counted;

    /// <summary>A value of <see cref="_finished"/>, which becomes <see cref="_counted"/> after the delay.</summary>
    private (long Bytes, long At) _settling = (0, time.GetTimestamp());

    private long _finishedAt = time.GetTimestamp();

    /// <summary>Asks whether a write may be made. A store that cannot be measured allows all.</summary>
    /// <param name="bytes">Its keys and values.</param>
    /// <exception cref="StoreException">The store is stopped, or no server responds.</exception>
    public async ValueTask<SpaceClaim> ClaimAsync(SpaceUse use, long bytes, StoreCaller caller)
    {
        if (store is not IMeasuredStore measured)
        {
            return default;
        }

        CallerContext.Leave();
        SpaceSample measurement = Measure(measured);
        StoreSpace space = await caller.FollowAsync(new ValueTask<StoreSpace>(measurement.Space));
        SpaceClaim claim = Claim(use, bytes + WriteOverheadBytes, measurement, space);
        if (claim.Shortage is { } shortage && (use == SpaceUse.Entries ? _entriesWarning : _messagesWarning).IsDue())
        {
            warn(use, shortage);
        }

        return claim;
    }

    /// <summary>Notes the end of a write, for <see cref="SpaceClaim"/>.</summary>
    public void Finish(long bytes)
    {
        lock (_gate)
        {
            Settle();
            (_finished, _finishedAt) = (_finished + bytes, time.GetTimestamp());
        }
    }

    private SpaceClaim Claim(SpaceUse use, long bytes, SpaceSample measurement, StoreSpace space)
    {
        lock (_gate)
        {
            _strideBytes = space.ReserveBytes / StrideDivisor;
            long uncounted = (_claimed - measurement.Counted) * (use == SpaceUse.Entries ? InstancesAssumed : 1);
            if (space.FindShortage(use, uncounted + bytes) is { } shortage)
            {
                return new SpaceClaim(guard: null, bytes: 0, shortage);
            }

            _claimed += bytes;
            return new SpaceClaim(this, bytes, shortage: null);
        }
    }

    private SpaceSample Measure(IMeasuredStore measured)
    {
        lock (_gate)
        {
            if (_latest is null || (_latest.Space.IsCompleted && !IsUsable(_latest)))
            {
                Settle();
                _latest = new SpaceSample(time.GetTimestamp(), _claimed, _counted, measured.MeasureAsync().AsTask());
            }

            return _latest;
        }
    }

    private bool IsUsable(SpaceSample ended) =>
        ended.Space.IsCompletedSuccessfully && time.GetElapsedTime(ended.At) < MeasurementAgeMax
        && _claimed - ended.Claimed <= _strideBytes;

    private void Settle()
    {
        if (time.GetElapsedTime(_settling.At) >= CountingDelay)
        {
            _counted = time.GetElapsedTime(_finishedAt) >= CountingDelay ? _finished : _settling.Bytes;
            _settling = (_finished, time.GetTimestamp());
        }
    }

    /// <summary>A measurement, with the timestamp and the totals of its start.</summary>
    private sealed record SpaceSample(long At, long Claimed, long Counted, Task<StoreSpace> Space);
}
