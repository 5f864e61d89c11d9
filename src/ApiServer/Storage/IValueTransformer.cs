namespace Keelson.ApiServer.Storage;

/// <summary>
/// Stands between objects and the store (apiserver, pkg/storage/value/transformer.go). Transformations never wait, so
/// that the hub can use them.
/// </summary>
internal interface IValueTransformer
{
    /// <summary>The last transformation that failed, with its key; null if none has.</summary>
    string? LastFault { get; }

    /// <summary>False if the value is read and written as it is.</summary>
    bool Concerns(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain);

    Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored);

    /// <summary>Whether the programs that have keys are a health check of the server.</summary>
    bool HasHealthCheck { get; }

    Task<bool> IsWellAsync(CancellationToken cancellation);
}
