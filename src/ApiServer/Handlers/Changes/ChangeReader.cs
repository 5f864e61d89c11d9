using System.Text;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>Reads recorded changes, newest first. Each call does a bounded amount of work.</summary>
internal sealed class ChangeReader(ObjectStorage storage)
{
    private const int PageBytes = 2 << 20;
    private const int IndexPageKeys = 1000;

    /// <summary>A page ends after this many reads of the indexes, however few of their entries matched.</summary>
    private const int IndexPagesMax = 20;

    /// <summary>Reads no key but the object's own.</summary>
    /// <param name="since">The oldest time that is wanted.</param>
    public async ValueTask<ApiResult<ChangePage>> ReadObjectAsync(
        ChangedObject changed, string position, long since, int limit, CancellationToken cancellation)
    {
        var query = new RangeCommand(ChangeKey.Between(ChangeKey.RecordsOf(changed), position, since))
        {
            Limit = limit,
            BytesMax = PageBytes,
        };
        ApiResult<RangeReply> read = await storage.ReadAsync(query, cancellation);
        using RangeReply? page = read.Value;
        return page is null ? read.Error! : new ChangePage(
            [.. page.Values.Select(stored => StoredChange.Of(changed, stored)).OfType<StoredChange>()],
            page.Header.Revision,
            page.More ? After(ChangeKey.StampOf(ChangeKey.TimeIn(page.Values[^1].Key.Span))) : null);
    }

    /// <summary>Whether any change of people is from this time or before.</summary>
    public async ValueTask<ApiResult<bool>> HasChangeUntilAsync(long time, CancellationToken stop)
    {
        KeyBounds keys = ChangeKey.Between(ChangeKey.IndexOf(ChangeSource.People), ChangeKey.StampOf(time), since: 0);
        ApiResult<RangeReply> read =
            await storage.ReadAsync(new RangeCommand(keys) { KeysOnly = true, Limit = 1 }, stop);
        using RangeReply? page = read.Value;
        return page is null ? read.Error! : page.Values.Count > 0;
    }

    /// <summary>The time of an object's first change after a time and from a revision on; 0 if there is none.</summary>
    public async ValueTask<ApiResult<long>> FindNextAsync(
        ChangedObject changed, long time, Revision first, CancellationToken stop)
    {
        long found = 0;
        for (string? position = ""; position is not null;)
        {
            KeyBounds keys = ChangeKey.Between(ChangeKey.RecordsOf(changed), position, time + 1);
            ApiResult<RangeReply> read =
                await storage.ReadAsync(new RangeCommand(keys) { KeysOnly = true, Limit = IndexPageKeys }, stop);
            using RangeReply? page = read.Value;
            if (page is null)
            {
                return read.Error!;
            }

            StoredValue? oldest = page.Values.LastOrDefault(stored => stored.CreateRevision >= first);
            if (oldest is not null)
            {
                found = ChangeKey.TimeIn(oldest.Key.Span);
            }

            position = page.More ? After(ChangeKey.StampOf(ChangeKey.TimeIn(page.Values[^1].Key.Span))) : null;
        }

        return found;
    }

    public async ValueTask<ApiResult<ChangePage>> ReadIndexesAsync(ChangeQuery query, CancellationToken cancellation)
    {
        List<ChangeKey> found = [];
        (string? position, Revision revision, long bytes) = (query.Position, default, 0);
        bool IsFull() => found.Count == query.Limit || bytes >= PageBytes;
        for (int count = 0; count < IndexPagesMax && position is not null && !IsFull(); count++)
        {
            ApiResult<IndexPage> read = await ReadIndexPageAsync(
                query, position, count == 0 ? query.Limit + 1 : IndexPageKeys, cancellation);
            if (!read.IsOK)
            {
                return read.Error;
            }

            (position, revision) = (read.Value.Next, count == 0 ? read.Value.Revision : revision);
            foreach (ChangeKey key in read.Value.Keys)
            {
                if (IsFull())
                {
                    position = key.Position;
                    break;
                }

                found.Add(key);
                bytes += key.Bytes;
            }
        }

        ApiResult<List<StoredChange>> records = await ReadRecordsAsync(found, cancellation);
        string? next = position is null ? null : WithoutName(position, found.Count > 0 ? found[^1] : null, query);
        return records.IsOK ? new ChangePage(records.Value, revision, next) : records.Error;
    }

    /// <summary>Records that were trimmed meanwhile are left out.</summary>
    public async ValueTask<ApiResult<List<StoredChange>>> ReadRecordsAsync(
        IReadOnlyList<ChangeKey> keys, CancellationToken cancellation)
    {
        List<StoredChange> changes = [];
        foreach (ChangeKey[] chunk in keys.Chunk(ObjectStorage.KeysPerTxnMax))
        {
            Dictionary<string, ChangeKey> byKey = [];
            Array.ForEach(chunk, key => byKey[Encoding.UTF8.GetString(key.OfRecord)] = key);
            ApiResult<IReadOnlyList<StoredValue>> read = await storage.ReadAsync(byKey.Keys, default, cancellation);
            if (!read.IsOK)
            {
                return read.Error;
            }

            changes.AddRange(read.Value
                .Select(stored => StoredChange.Of(byKey[Encoding.UTF8.GetString(stored.Key.Span)].Object, stored))
                .OfType<StoredChange>());
        }

        return changes;
    }

    /// <summary>Null if none were recorded, or if their key is gone.</summary>
    public async ValueTask<ObjectStates?> ReadStatesAsync(ChangeRecord record, CancellationToken cancellation)
    {
        if (record.EncryptedAs.Length == 0 || storage.Transformer is not { } transformer)
        {
            return ObjectStates.Decode(record.States);
        }

        var stored = new StoredValue { Key = Encoding.UTF8.GetBytes(record.EncryptedAs), Value = record.States };
        return await transformer.DecryptAsync(stored, cancellation) is { Error: null } plain
            ? ObjectStates.Decode(plain.Value)
            : null;
    }

    private static string After(string position) => position + '\0';

    /// <summary>
    /// A position may name an object that the user must not know of. Its time will do, unless the user has got a change
    /// of that very time.
    /// </summary>
    private static string WithoutName(string position, ChangeKey? last, ChangeQuery query)
    {
        string stamp = position.Split('/')[0];
        string known = last is null ? query.Position : After(last.Position);
        return string.CompareOrdinal(stamp, known) > 0 ? stamp : known;
    }

    /// <summary>Merges the matching entries of the indexes, as far as all of them have been read.</summary>
    private async ValueTask<ApiResult<IndexPage>> ReadIndexPageAsync(
        ChangeQuery query, string position, int limit, CancellationToken cancellation)
    {
        List<ChangeKey> keys = [];
        (string? last, Revision revision) = (null, default);
        foreach (ChangeSource source in query.Sources)
        {
            string index = ChangeKey.IndexOf(source);
            var range = new RangeCommand(ChangeKey.Between(index, position, query.Since))
            {
                KeysOnly = true,
                Limit = limit,
            };
            ApiResult<RangeReply> read = await storage.ReadAsync(range, cancellation);
            using RangeReply? page = read.Value;
            if (page is null)
            {
                return read.Error!;
            }

            keys.AddRange(page.Values.Select(query.Match).OfType<ChangeKey>());
            string? end = page.More ? Encoding.UTF8.GetString(page.Values[^1].Key.Span)[index.Length..] : null;
            if (last is null || (end is not null && string.CompareOrdinal(end, last) < 0))
            {
                last = end;
            }

            if (revision.Value == 0)
            {
                revision = page.Header.Revision;
            }
        }

        IEnumerable<ChangeKey> sorted = keys.OrderBy(static key => key.Position, StringComparer.Ordinal)
            .TakeWhile(key => last is null || string.CompareOrdinal(key.Position, last) <= 0);
        return new IndexPage([.. sorted], revision, last is null ? null : After(last));
    }

    private sealed record IndexPage(List<ChangeKey> Keys, Revision Revision, string? Next);
}
