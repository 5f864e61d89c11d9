using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Conditions that all keys of a lease lie in given ranges, in addition to the conditions on settings. Revoking a lease
/// deletes its keys, and others may attach more keys after the permission was checked (docs/formats/batch.md).
/// </summary>
internal sealed class LeaseConditions(WorkingState state)
{
    private const int LeaseField = 4;
    private const int RangeField = 5;
    private const int StartField = 1;
    private const int EndField = 2;

    /// <summary>Adds a lease to a conditional request.</summary>
    public static void WriteLease(ProtoBuffer request, LeaseId lease) =>
        LeaseEntry.WriteId(request.Message(LeaseField, LeaseEntry.IdBytes), lease);

    /// <summary>Adds a range that applies to all leases of the request. Ranges must ascend and be disjoint.</summary>
    /// <param name="end">The first key after the range; null for no upper bound.</param>
    public static void WriteRange(ProtoBuffer request, ReadOnlySpan<byte> start, byte[]? end)
    {
        int mark = request.BeginMessage(RangeField);
        request.Bytes(StartField, start);
        request.Bytes(EndField, end);
        request.EndMessage(mark);
    }

    /// <summary>Whether a conditional request has such conditions.</summary>
    public static bool AreIn(ReadOnlySpan<byte> request) => new RepeatedMessages(request, LeaseField).MoveNext();

    /// <returns>ConditionFailed if a lease has a key outside the ranges.</returns>
    public StoreError Compare(ReadOnlySpan<byte> request)
    {
        foreach (ReadOnlySpan<byte> lease in new RepeatedMessages(request, LeaseField))
        {
            state.Detachments.Detach(LeaseEntry.ReadId(lease));
            if (!AreKeysWithin(new RepeatedMessages(request, RangeField), lease))
            {
                return StoreError.ConditionFailed;
            }
        }

        return StoreError.None;
    }

    /// <summary>Seeks once per range, however many keys it has.</summary>
    private bool AreKeysWithin(RepeatedMessages ranges, ReadOnlySpan<byte> lease)
    {
        bool hasMore = Seek(lease, lease);
        foreach (ReadOnlySpan<byte> range in ranges)
        {
            Parse(range, out ReadOnlySpan<byte> start, out ReadOnlySpan<byte> end);
            if (!hasMore || state.Cursor.CompareKey([.. lease, .. start]) < 0)
            {
                break;
            }

            byte[] next = [.. lease, .. end];
            hasMore = !end.IsEmpty && (state.Cursor.CompareKey(next) >= 0 || Seek(lease, next));
        }

        return !hasMore;
    }

    /// <summary>Moves to the lease's next key; false if there is none.</summary>
    private bool Seek(ReadOnlySpan<byte> lease, ReadOnlySpan<byte> attachment) =>
        state.Cursor.Seek(state.LeaseKeys.Root, attachment, default) && state.Cursor.Key.StartsWith(lease);

    private static void Parse(ReadOnlySpan<byte> range, out ReadOnlySpan<byte> start, out ReadOnlySpan<byte> end)
    {
        start = default;
        end = default;
        var reader = new ProtoReader(range);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case StartField:
                    start = reader.ReadBytes();
                    break;
                case EndField:
                    end = reader.ReadBytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }
    }
}
