namespace Keelson.Store.Requests;

/// <summary>
/// The maximum number of keys that a response contains or must collect, known from the request alone. Only requests
/// that may be large are measured in the tree before they run.
/// </summary>
internal static class RequestedKeyCount
{
    public const long All = long.MaxValue;

    public static long Of(scoped in RangeRequest request)
    {
        if (request.CountOnly)
        {
            return 0;
        }

        bool gathersAll = request.Limit <= 0 || request.NeedsSorting || request.HasRevisionFilter;
        return request.RangeEnd.IsEmpty ? 1 : gathersAll ? All : request.Limit;
    }

    public static long Of(scoped in DeleteRangeRequest request) =>
        !request.PreviousKeyValues ? 0 : request.RangeEnd.IsEmpty ? 1 : All;

    /// <summary>
    /// The larger count of the two branches of a validated transaction; unlimited if it compares an interval.
    /// </summary>
    public static long Of(TxnRequest txn)
    {
        foreach (ReadOnlySpan<byte> message in txn.Compares)
        {
            if (!Compare.Parse(message).RangeEnd.IsEmpty)
            {
                return All;
            }
        }

        return Math.Max(OfBranch(txn.Success), OfBranch(txn.Failure));
    }

    private static long OfBranch(RepeatedMessages operations)
    {
        long keys = 0;
        foreach (ReadOnlySpan<byte> message in operations)
        {
            long more = Of(RequestOperation.Parse(message));
            keys = more > All - keys ? All : keys + more;
        }

        return keys;
    }

    private static long Of(scoped in RequestOperation operation) => operation.Kind switch
    {
        OperationKind.Range => Of(RangeRequest.Parse(operation.Request)),
        OperationKind.DeleteRange => Of(DeleteRangeRequest.Parse(operation.Request)),
        OperationKind.Txn => Of(new TxnRequest(operation.Request)),
        _ => PutRequest.Parse(operation.Request).PreviousKeyValue ? 1 : 0,
    };
}
