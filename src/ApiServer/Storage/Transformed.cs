namespace Keelson.ApiServer.Storage;

/// <summary>A value after its encryption or decryption, or why there is none.</summary>
internal readonly record struct Transformed(ReadOnlyMemory<byte> Value)
{
    /// <summary>
    /// Null if there is a value. It goes to clients and the log, so it never contains key material or data.
    /// </summary>
    public string? Error { get; init; }

    /// <summary>The value was not stored as a write would store it now.</summary>
    public bool IsStale { get; init; }

    /// <summary>Set along with the error if a KMS plugin has the key: fetches it for the next attempt.</summary>
    public Func<Task>? FetchKey { get; init; }

    public static Transformed Failed(string error) => new() { Error = error };
}
