using Keelson.Base.Seams;
using Keelson.Simulation.Checking;
using Keelson.Simulation.Model;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Operation = Keelson.Simulation.Model.Operation;
using OperationResult = Keelson.Simulation.Model.OperationResult;

namespace Keelson.Simulation.OneNode;

/// <summary>Checks a run by the responses to clients and watches, the log, and the store's final content.</summary>
internal sealed class RunChecker(
    IReadOnlyList<Call> calls, IReadOnlyList<LoggedBatch> entries, IReadOnlyList<WatchLog> watches)
{
    private const long Second = 1_000_000;

    /// <summary>Cluster time stands still for at most 5 s; the rest is the time to commit a batch.</summary>
    private const long LateMicroseconds = 10 * Second;

    /// <summary>At the end about this many revisions are read completely.</summary>
    private const int RevisionsRead = 40;

    /// <summary>The engine that runs at the end; may be null.</summary>
    public required StoreEngine? Engine { get; init; }

    /// <summary>Time in which the process did not run.</summary>
    public required long Downtime { get; init; }

    /// <summary>The store must have all data; otherwise it has reported damage.</summary>
    public required bool IsIntact { get; init; }

    /// <summary>Stored bits were flipped.</summary>
    public required bool HasRot { get; init; }

    /// <summary>The disk had no slow periods, so leases expire in time.</summary>
    public required bool HasTimelyExpiry { get; init; }

    public int ExpiredLeases { get; private set; }

    /// <summary>The first violation; null if there is none.</summary>
    public string? Check(long now)
    {
        var order = LogOrder.Of(calls, entries);
        ExpiredLeases = order.Leases.Count(lease => lease.Ended.Count > 0);
        return order.Violation
            ?? RevisionOrder.Check([.. order.OwnChanges, .. calls])
            ?? CheckWatches(order.Model)
            ?? CheckLeases(order.Leases, now)
            ?? (IsIntact ? CheckState(Engine!, order.Model) : CheckAfterDamage(order.Model));
    }

    /// <summary>After damage reads may fail, but must not return wrong data.</summary>
    private string? CheckAfterDamage(EtcdModel model)
    {
        try
        {
            return HasRot && Engine is not null ? CheckState(Engine, model) : null;
        }
        catch (Exception exception) when (exception is StoreDamageException or DiskException)
        {
            return null;
        }
    }

    private string? CheckWatches(EtcdModel truth)
    {
        List<WatchEvent> all = WatchChecks.AllEvents(truth);
        return watches.Select(log => WatchChecks.Check(log, truth, all)).FirstOrDefault(each => each is not null);
    }

    private string? CheckLeases(IReadOnlyList<LeaseSpan> leases, long now)
    {
        var checks = new LeaseChecks(NodeSettings.DriftPerMillionMax, LateMicroseconds);
        // Leases do not expire while the store is down, and late on a slow disk.
        long standstill = IsIntact && HasTimelyExpiry ? Downtime : now;
        return leases.Select(lease => checks.Check(lease, now, standstill)).FirstOrDefault(each => each is not null);
    }

    private static string? CheckState(StoreEngine engine, EtcdModel model)
    {
        if (engine.State.Revision.Value != model.Revision || engine.State.CompactRevision != model.CompactRevision)
        {
            return $"the store is at {engine.State.Revision}, compacted {engine.State.CompactRevision}; the log leads "
                + $"to {model.Revision}, {model.CompactRevision}";
        }

        if (!engine.ListLeases().Select(id => id.Value).Order().SequenceEqual(model.LeaseIds))
        {
            return $"leases {string.Join(' ', engine.ListLeases())} instead of {string.Join(' ', model.LeaseIds)}";
        }

        long first = Math.Max(1, model.CompactRevision);
        long step = Math.Max(1, (model.Revision - first) / RevisionsRead);
        for (long revision = first; revision <= model.Revision; revision += step)
        {
            var all = new Operation.Range("\0", "\0") { Revision = revision };
            OperationResult found = EngineCalls.Read(engine, all);
            if (!found.Equals(model.Apply(all)))
            {
                return $"revision {revision} holds {found}\ninstead of {model.Apply(all)}";
            }
        }

        return null;
    }
}
