using Keelson.Base.Seams;
using Keelson.Store.Host.Diagnostics;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;

namespace Keelson.Store;

// Damage, failures and refusals, as the program sees them.
public sealed partial class KeyValueStore : IStoreHealth
{
    private int _hasLoggedDamage;

    /// <summary>
    /// Damage that a read or the scrub (<see cref="StoreOptions.ScrubInterval"/>) has found; null if none is known. The
    /// next <see cref="Open(string, StoreOptions?)"/> rebuilds a damaged index. Other damage needs a backup.
    /// </summary>
    public StoreDamageException? Damage => _current().Damage.First;

    string? IStoreHealth.Alarm => _member?.Alarm;

    private StoreOptions WithReports(StoreOptions options) => options with
    {
        Failed = exception => Fail(exception, options.Failed),
        Damaged = LogDamage,
        Rebuilt = damage => _logger?.Rebuilt(Location, damage.Message),
        RebuildLacksRoom = () => _logger?.RebuildLacksRoom(Location),
        JumpFailed = error => _logger?.JumpFailed(Location, error),
    };

    private void LogDamage(StoreDamageException damage)
    {
        if (Interlocked.Exchange(ref _hasLoggedDamage, 1) == 0)
        {
            _logger?.Damaged(Location, damage.Message);
        }
    }

    /// <summary>Returns what a read throws that has failed because of the disk.</summary>
    private Exception ReportRead(Exception cause)
    {
        _current().Damage.Report(cause);
        return cause is DiskException failure ? new StoreDiskException(failure) : cause;
    }

    private void Fail(Exception exception, Action<Exception> failed)
    {
        _logger?.Failed(exception, Location);
        try
        {
            failed(exception);
        }
        catch (Exception thrown)
        {
            // This may run on one of the store's own threads, where an exception would end the process.
            _logger?.Failed(thrown, Location);
        }
    }

    private void Refuse(StoreError error)
    {
        if (error != StoreError.None)
        {
            throw Refusal(error);
        }
    }

    private StoreException Refusal(StoreError error) => error switch
    {
        StoreError.Stopped => Stopped(),
        StoreError.TimedOut when _member?.Failure is not null => Stopped(),
        StoreError.RequestTooLarge => StoreException.Because(
            error, $"{nameof(StoreOptions.RequestBytesMax)} is {_requestBytesMax}"),
        StoreError.TooManyOperations => StoreException.Because(
            error, $"{nameof(StoreOptions.TransactionOperationsMax)} is {Engine.Limits.TxnOperationsMax}"),
        StoreError.NoSpace => StoreException.Because(error, ExplainNoSpace()),
        _ => new StoreException(error),
    };

    private string ExplainNoSpace()
    {
        StoreEngine engine = _current();
        if (engine.State.Alarms.HasFlag(AlarmFlags.NoSpace))
        {
            return "a server's quota has raised an alarm. "
                + (IsReplicated ? "Restart this replica to clear it" : $"Call {nameof(DisarmAlarmAsync)}");
        }

        if (_member?.ReachedQuotaBytes is { } quota)
        {
            return $"data and history take {engine.BytesInUse} bytes, and QuotaBytes is {quota}. "
                + "Delete and compact, or raise the quota";
        }

        return (IsReplicated ? "this replica's disk, or that of most others," : "the disk")
            + " has only the store's reserve left, at least 256 MiB. Make room, or delete and compact";
    }

    /// <summary>The engine does not give the cause to callers that are waiting when it stops.</summary>
    private static bool IsStopped(Exception exception) => exception is StoreException { Error: StoreError.Stopped };

    /// <summary>The exception has no cause only while a member of a cluster takes the others' data.</summary>
    private StoreException Stopped()
    {
        Exception? failure = _member is null ? _current().Failure : _member.Failure;
        if (failure is null && _member is not null && !_isDisposed)
        {
            // The reason is only text, because an inner exception would say that this is not transient.
            return StoreException.Because(StoreError.Stopped, "this replica loads the others' data; repeat the call");
        }

        return new StoreException(
            StoreError.Stopped, failure ?? (_isDisposed ? new ObjectDisposedException("", "it was closed") : null));
    }
}
