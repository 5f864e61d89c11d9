using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Tools.Keys.Lines;

namespace Keelson.Tools.Keys;

/// <summary>
/// Puts the records of a file into a store, with their leases. One transaction runs at a time: a running program
/// keeps most of its disk, and what was written is always the start of the file. Each step may be repeated.
/// </summary>
internal sealed class RecordImport(IKeelsonStore store, RecordReader records, KeyProgress progress)
{
    /// <summary>Below the default limits of a server. A transaction that a store refuses is split.</summary>
    private const int PutsMax = 100;

    private const int BytesMax = 1 << 20;
    private const int KnownLeasesMax = 10_000;

    private readonly List<(KeyRecord Record, long Line)> _waiting = [];
    private readonly HashSet<Bytes> _waitingKeys = [];
    private readonly HashSet<LeaseId> _granted = [];
    private long _waitingBytes;

    public long Written { get; private set; }

    /// <summary>Keys that were left out, because their lease had ended when they were exported.</summary>
    public long Expired { get; private set; }

    /// <summary>Keys of indexes, which were left out.</summary>
    public long OfIndexes { get; private set; }

    /// <summary>Keys of caches and hubs, which were left out.</summary>
    public long OfCachesAndHubs { get; private set; }

    public bool HasLeftOutPageKey { get; private set; }

    /// <exception cref="IOException">A line is no record, or the store refuses it.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        while (await records.ReadAsync(stop) is { } record)
        {
            if (LeaveOut(record))
            {
                progress.Add(1);
                continue;
            }

            // A transaction may put each key only once.
            int bytes = record.Key.Length + record.Value.Length;
            if (_waiting.Count == PutsMax || _waitingBytes + bytes > BytesMax || _waitingKeys.Contains(record.Key))
            {
                await FlushAsync(stop);
            }

            _waiting.Add((record, records.Line));
            _waitingKeys.Add(record.Key);
            _waitingBytes += bytes;
        }

        await FlushAsync(stop);
    }

    private static Operation PutOf(KeyRecord record) =>
        Operation.Put(record.Key, record.Value, record.Lease == 0 ? null : new PutOptions { Lease = record.Lease });

    /// <returns>Whether the record is not to be written. It is counted then.</returns>
    private bool LeaveOut(KeyRecord record)
    {
        if (record.HasExpired)
        {
            Expired++;
        }
        else if (LibraryKeys.IsOfIndex(record))
        {
            OfIndexes++;
        }
        else if (LibraryKeys.IsOfCacheOrHub(record))
        {
            OfCachesAndHubs++;
        }
        else if (LibraryKeys.IsPageKey(record))
        {
            HasLeftOutPageKey = true;
        }
        else
        {
            return false;
        }

        return true;
    }

    private async Task FlushAsync(CancellationToken stop)
    {
        if (_waiting.Count > 0)
        {
            await WriteAsync(_waiting, stop);
        }

        _waiting.Clear();
        _waitingKeys.Clear();
        _waitingBytes = 0;
    }

    private async Task WriteAsync(List<(KeyRecord Record, long Line)> part, CancellationToken stop)
    {
        bool reusesLease = part.Exists(each => _granted.Contains(each.Record.Lease));
        try
        {
            foreach ((KeyRecord record, _) in part)
            {
                await GrantAsync(record, stop);
            }

            await store.TransactAsync(new Transaction { Then = [.. part.Select(each => PutOf(each.Record))] }, stop);
            Written += part.Count;
            progress.Add(part.Count);
        }
        catch (StoreException refused) when (refused.Error == StoreError.LeaseNotFound && reusesLease)
        {
            // A lease has run out during the import. Its further keys get it anew.
            _granted.Clear();
            await WriteAsync(part, stop);
        }
        catch (StoreException refused) when (part.Count > 1
            && refused.Error is StoreError.TooManyOperations or StoreError.RequestTooLarge or StoreError.LeaseNotFound)
        {
            await WriteAsync(part[..(part.Count / 2)], stop);
            await WriteAsync(part[(part.Count / 2)..], stop);
        }
        catch (StoreException refused)
        {
            string lines = part.Count == 1 ? $"line {part[0].Line}" : $"lines {part[0].Line} to {part[^1].Line}";
            throw new IOException($"{records.Name}, {lines}: {refused.Message}", refused);
        }
    }

    /// <summary>The lease keeps its ID, which the keys of locks contain, and by which a repetition finds it.</summary>
    private async ValueTask GrantAsync(KeyRecord record, CancellationToken stop)
    {
        if (record.Lease == 0 || _granted.Contains(record.Lease))
        {
            return;
        }

        try
        {
            await store.GrantLeaseAsync(TimeSpan.FromSeconds(record.TtlSeconds), record.Lease, stop);
        }
        catch (StoreException refused) when (refused.Error == StoreError.LeaseExists)
        {
            // It is that of an earlier import, or its holder still renews it. Either way it keeps its time.
        }

        if (_granted.Count == KnownLeasesMax)
        {
            _granted.Clear();
        }

        _granted.Add(record.Lease);
    }
}
