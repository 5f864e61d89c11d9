using System.Diagnostics.CodeAnalysis;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Raft.Log;
using Keelson.Raft.Membership;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Turns committed entries into batches for the apply loop. A batch proposed here comes back with its callers.
/// </summary>
/// <param name="own">The batches proposed here.</param>
/// <param name="batches">Supplies batches for all other entries.</param>
/// <param name="term">The term of the last entry that was applied.</param>
internal sealed class CommittedEntries(LocalBatches own, BatchPool batches, Term term)
{
    private readonly Queue<Entry> _entries = new();
    private Term _term = term;

    public bool IsEmpty => _entries.Count == 0;

    public void Add(IReadOnlyList<Entry> entries)
    {
        foreach (Entry entry in entries)
        {
            _entries.Enqueue(entry);
        }
    }

    public bool TryTake([NotNullWhen(true)] out Batch? batch)
    {
        if (!_entries.TryDequeue(out Entry entry))
        {
            batch = null;
            return false;
        }

        if (entry.Term > _term)
        {
            _term = entry.Term;
            own.TermBegan(entry.Term);
        }

        batch = entry.Kind == EntryKind.Configuration ? ToConfiguration(entry) : ToBatch(entry);
        return true;
    }

    private Batch ToBatch(Entry entry)
    {
        Batch batch = TakeOwn(entry.Payload.Span) ?? batches.Rent();
        batch.SetEntry(entry.Index, entry.Term, entry.Payload);
        return batch;
    }

    /// <summary>One batch with the change's own requests and a request that stores the new configuration.</summary>
    private Batch ToConfiguration(Entry entry)
    {
        bool valid = ConfigurationCodec.TryDecode(
            entry.Payload.Span, out Configuration configuration, out ReadOnlySpan<byte> context);
        Invariant.Require(valid);
        Batch batch = TakeOwn(context) ?? batches.Rent();
        batch.SetEntry(entry.Index, entry.Term, Compose(entry.Index, context, configuration));
        return batch;
    }

    private Batch? TakeOwn(ReadOnlySpan<byte> payload) =>
        !payload.IsEmpty && own.TryTake(new BatchReader(payload).Origin, out Batch? batch) ? batch : null;

    private static byte[] Compose(LogIndex index, ReadOnlySpan<byte> context, Configuration configuration)
    {
        var writer = new BatchWriter();
        long time = 0;
        if (!context.IsEmpty)
        {
            var reader = new BatchReader(context);
            reader.RequireKnown(index);
            time = reader.ClusterTimeMilliseconds;
            while (reader.Next())
            {
                writer.Add(reader.Kind, reader.Request);
            }

            Invariant.Require(!reader.Malformed);
        }

        var request = new ProtoBuffer();
        new ConfigurationSetting(index, configuration).WriteTo(request);
        writer.Add(RequestKind.Settings, request.Written);
        request.Release();
        writer.Finish(time);
        return writer.Payload.ToArray();
    }
}
