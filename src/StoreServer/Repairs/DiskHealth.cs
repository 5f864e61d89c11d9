using System.Diagnostics.Metrics;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Scrubbing;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Repairs;

/// <summary>What a member knows of its disk: records, logs and counts its repairs, scrubs and stalls.</summary>
/// <param name="directory">Null for a store in memory.</param>
internal sealed class DiskHealth(string? directory, ILogger logger) : IDisposable
{
    private readonly RepairJournal? _journal = directory is null ? null : new(directory, TimeProvider.System, logger);
    private long _scrubbedSeconds = directory is null ? 0 : ScrubNote.Read(directory)?.ToUnixTimeSeconds() ?? 0;
    private long _recoveries;
    private volatile bool _isStalled;
    private volatile IReadOnlyList<WriteLoss> _losses = [];
    private volatile CancellationTokenSource _outage = new();

    public DiskCalls Calls { get; } = new(new SystemClock());

    /// <summary>Whether a call to the disk has not returned for seconds.</summary>
    public bool IsStalled
    {
        get => _isStalled;
        set => _isStalled = value;
    }

    /// <summary>Whether the disk has only its reserve left.</summary>
    public bool IsLow
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether the others went on when the log had no room, and the member has not caught up since.</summary>
    public bool IsFull
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Rises whenever the member is whole again, and begins at 1 if it became so before its start.</summary>
    public long Recoveries => Volatile.Read(ref _recoveries);

    /// <inheritdoc cref="Etcd.IStoreSpace.NextDiskOutage"/>
    public CancellationToken NextOutage => _outage.Token;

    /// <summary>The unacknowledged ones as of <see cref="ReadLosses"/>, so that nobody waits for the disk.</summary>
    public IReadOnlyList<WriteLoss> Losses => _losses;

    public void AnnounceOutage() => _ = Interlocked.Exchange(ref _outage, new CancellationTokenSource()).CancelAsync();

    public void Dispose() => _outage.Dispose();

    /// <param name="isNeeded">Whether no other member has the data, so that even a retired disk must serve.</param>
    /// <exception cref="IOException">The disk was retired.</exception>
    public void Start(bool isNeeded)
    {
        _recoveries = _journal?.RecentRepairs > 0 ? 1 : 0;
        ReadLosses();
        if (!isNeeded)
        {
            _journal?.RequireInService();
        }
    }

    /// <summary>Logs each loss once in a member's run. One thread at a time.</summary>
    public void ReadLosses()
    {
        try
        {
            IReadOnlyList<WriteLoss> found = directory is null ? [] : LostWrites.ListUnacknowledged(directory);
            foreach (WriteLoss loss in found.Except(_losses))
            {
                logger.KeepsLostWrites(loss.Folder, loss.Cause, loss.Advise(hasObjects: false));
            }

            _losses = found;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // What was known stays until the directory can be listed again.
        }
    }

    public RepairOptions RepairsAmong(PeersFile peers, Action raiseAlarm) => new()
    {
        ListOthers = () => peers.Members,
        Beginning = damage => logger.Repairing(damage.Message),
        Dispensable = damage => _journal?.RequireWorthRepair(damage.Message),
        IsWornOut = () => _journal is { IsWornOut: true },
        Gone = () => Interlocked.Increment(ref _recoveries),
        Repaired = NoteRepair,
        Hopeless = damage => logger.NoSoundMember(damage.Message),
        RaiseAlarm = raiseAlarm,
        Remains = damage => logger.DamageRemains(damage.Message),
    };

    public void NoteRepair(StoreDamageException damage)
    {
        _journal?.Add(RepairEvent.Repaired, damage.Message);
        Interlocked.Increment(ref _recoveries);
        logger.Repaired(damage.File);
    }

    public void NoteLackOfRoom() => logger.RebuildLacksRoom();

    /// <inheritdoc cref="RepairJournal.RequireWorthRepair"/>
    public void RequireWorthRepair(string cause) => _journal?.RequireWorthRepair(cause);

    public void NoteReplacement(string cause)
    {
        _journal?.Add(RepairEvent.Replaced, cause);
        Interlocked.Increment(ref _recoveries);
    }

    public void NoteScrub(DateTimeOffset time)
    {
        Volatile.Write(ref _scrubbedSeconds, time.ToUnixTimeSeconds());
        logger.Scrubbed();
    }

    public void AddTo(Meter meter, MemberEngine member)
    {
        // The start may have set writes aside, and the first scrape must not miss that.
        ReadLosses();
        meter.CreateObservableGauge(
            "keelson_lost_writes", () => (long)Losses.Count, null,
            "Folders in which this member keeps writes that the cluster may have lost, until they are acknowledged.");
        meter.CreateObservableGauge(
            "keelson_disk_damaged", () => member.Engine.Damage.First is null ? 0L : 1, null,
            "Whether this member has found damage that is not repaired yet.");
        meter.CreateObservableGauge(
            "keelson_disk_recent_repairs", () => (long)(_journal?.RecentRepairs ?? 0), null,
            "Repairs and replacements of this member in the last day, including those before its start.");
        meter.CreateObservableGauge(
            "keelson_disk_last_scrub_timestamp_seconds", () => Volatile.Read(ref _scrubbedSeconds), null,
            "When all files were last read and found intact; 0 if never.");
        meter.CreateObservableGauge(
            "keelson_disk_full", () => IsLow || IsFull ? 1L : 0, null,
            "Whether the disk has no more than its reserve left, or too little for this member to catch up.");
        meter.CreateObservableGauge(
            "keelson_disk_slow", () => member.Replica.Latency.IsSlow ? 1L : 0, null,
            "Whether the latest writes to the log were slow.");
        meter.CreateObservableGauge(
            "keelson_disk_stalled", () => IsStalled ? 1L : 0, null,
            "Whether a call to the disk has not returned for seconds.");
    }
}
