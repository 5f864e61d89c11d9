namespace Keelson.Store.Requests;

/// <summary>The limits of a request, which etcd's flags set.</summary>
/// <param name="TxnOperationsMax">
/// The maximum number of compares, of success operations and of failure operations, each (--max-txn-ops, etcd: 128).
/// </param>
internal readonly record struct RequestLimits(int TxnOperationsMax)
{
    /// <summary>The maximum that etcd allows (lease/lessor.go, MaxLeaseTTL).</summary>
    public const long LeaseTtlSecondsMax = 9_000_000_000;

    /// <summary>
    /// The maximum depth of nested transactions. Google's protobuf decoders stop at the same depth of messages.
    /// </summary>
    public const int TxnDepthMax = 32;

    public static readonly RequestLimits Default = new(128);
}
