namespace Keelson.Etcd;

/// <summary>
/// A transaction. If all <see cref="Compares"/> hold, it executes <see cref="Success"/>, otherwise
/// <see cref="Failure"/>. It is atomic.
/// </summary>
public sealed record TxnCommand
{
    public IReadOnlyList<TxnCompare> Compares { get; init; } = [];

    public IReadOnlyList<TxnOperation> Success { get; init; } = [];

    public IReadOnlyList<TxnOperation> Failure { get; init; } = [];
}
