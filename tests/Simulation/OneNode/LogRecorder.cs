using Keelson.Base.Codec;
using Keelson.Simulation.Checking;
using Keelson.Simulation.World;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.Simulation.OneNode;

/// <summary>
/// Records all log writes on their way to the disk. So the log's content is known independently of the store, even
/// after its files were reused.
/// </summary>
/// <remarks>
/// The last write of an index counts. After a power failure it may be lost, and the entries that it replaced are in the
/// log again: see <see cref="Recover"/>.
/// </remarks>
internal sealed class LogRecorder(SimulatedWorld world)
{
    /// <summary>The field for the call's number; etcd's messages have no field number this high.</summary>
    public const int CallField = 50_000;

    /// <summary>From index 1. Null for entries that a member skipped by installing a snapshot.</summary>
    private readonly List<LoggedBatch?> _entries = [];

    /// <summary>Entries that later writes replaced since the last start.</summary>
    private readonly List<LoggedBatch> _replaced = [];

    /// <summary>Called for each written entry, with the term of the previous one if it is known.</summary>
    public Action<LoggedBatch, long?> Written { get; set; } = static (_, _) => { };

    /// <summary>All entries from index 1; only for a store without a cluster.</summary>
    public IReadOnlyList<LoggedBatch> Entries => [.. _entries.OfType<LoggedBatch>()];

    /// <summary>The last entry written with this index; null if there is none.</summary>
    public LoggedBatch? At(long index) => index <= _entries.Count ? _entries[(int)index - 1] : null;

    /// <summary>Whether the log contains a call's request now.</summary>
    public bool Holds(long call) => _entries.Exists(entry => entry?.Calls.Contains(call) == true);

    /// <summary>Records the entries of a write, in order.</summary>
    public void Record(ReadOnlySpan<byte> write)
    {
        int offset = 0;
        while (LogRecordHeader.TryRead(write[offset..], out LogRecordHeader header))
        {
            if (header.Kind == LogRecordKind.Entry)
            {
                ReadOnlySpan<byte> payload = write.Slice(offset + LogFormat.HeaderBytes, header.PayloadLength);
                _replaced.AddRange(_entries.Skip(checked((int)header.Index.Value) - 1).OfType<LoggedBatch>());
                TruncateAfter(header.Index.Value - 1);
                // A new leader's first entry is empty, and configuration changes are no batches.
                bool isBatch = !header.IsConfiguration && !payload.IsEmpty;
                while (_entries.Count < header.Index.Value - 1)
                {
                    _entries.Add(null);
                }

                long? previous = _entries.Count == 0 ? null : _entries[^1]?.Term;
                _entries.Add(Read(header, isBatch ? payload : default) with { Hash = Hash64.Compute(payload) });
                Written(_entries[^1]!, previous);
            }

            offset = Math.Min(header.NextOffset(offset), write.Length);
        }
    }

    /// <summary>Forgets writes that did not survive, and returns to the entries that they had replaced.</summary>
    /// <param name="holds">Whether the log has this entry after the start.</param>
    public void Recover(Func<LoggedBatch, bool> holds)
    {
        while (_entries.Count > 0 && _entries[^1] is { } last && !holds(last))
        {
            _entries.RemoveAt(_entries.Count - 1);
        }

        foreach (LoggedBatch entry in _replaced.OrderBy(static entry => entry.Index).Where(holds))
        {
            if (entry.Index == _entries.Count + 1)
            {
                _entries.Add(entry);
            }
        }

        _replaced.Clear();
    }

    /// <summary>The member has another one's state as of this entry.</summary>
    public void ForgetThrough(long index)
    {
        _replaced.RemoveAll(entry => entry.Index <= index);
        for (int position = 0; position < Math.Min(index, _entries.Count); position++)
        {
            _entries[position] = null;
        }
    }

    /// <summary>A restart found that the log ends here.</summary>
    public void TruncateAfter(long index)
    {
        int kept = checked((int)Math.Min(index, _entries.Count));
        _entries.RemoveRange(kept, _entries.Count - kept);
    }

    private LoggedBatch Read(LogRecordHeader header, ReadOnlySpan<byte> payload)
    {
        var calls = new List<long>();
        var batch = new BatchReader(payload);
        while (batch.Next())
        {
            calls.Add(CallOf(batch.Request));
        }

        return new LoggedBatch(header.Index.Value, batch.ClusterTimeMilliseconds, calls)
        {
            WrittenAt = world.StepStart,
            Term = header.Term.Value,
        };
    }

    private static long CallOf(ReadOnlySpan<byte> request)
    {
        var reader = new ProtoReader(request);
        while (reader.Next())
        {
            if (reader.Field == CallField)
            {
                return reader.ReadInt64();
            }

            reader.Skip();
        }

        return 0;
    }
}
