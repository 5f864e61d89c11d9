namespace Keelson.ApiServer.Storage;

/// <summary>
/// Encrypts values on their way to the store and decrypts them on their way back (apiserver,
/// pkg/storage/value/transformer.go). Transformations never wait, so that the watch cache can use them.
/// </summary>
internal interface IValueTransformer
{
    /// <summary>The last transformation that failed, with its key; null if none has.</summary>
    string? LastError { get; }

    /// <summary>False if the value is read and written as it is.</summary>
    bool AppliesTo(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain);

    Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored);

    /// <summary>Whether the server has a health check for the KMS plugins.</summary>
    bool HasHealthCheck { get; }

    Task<bool> IsHealthyAsync(CancellationToken cancellation);
}
