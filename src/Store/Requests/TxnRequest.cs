namespace Keelson.Store.Requests;

/// <summary>etcdserverpb.TxnRequest, read in place.</summary>
internal readonly ref struct TxnRequest(ReadOnlySpan<byte> message)
{
    public const int CompareField = 1;
    public const int SuccessField = 2;
    public const int FailureField = 3;

    private readonly ReadOnlySpan<byte> _message = message;

    /// <summary>
    /// Not a field of the message: see <see cref="AccessPermit"/>. Used only for a read-only transaction.
    /// </summary>
    public long Permit { get; init; }

    public RepeatedMessages Compares => new(_message, CompareField);

    public RepeatedMessages Success => new(_message, SuccessField);

    public RepeatedMessages Failure => new(_message, FailureField);

    public PlainPuts PlainPuts => new(_message);

    public RepeatedMessages Branch(bool succeeded) => succeeded ? Success : Failure;
}
