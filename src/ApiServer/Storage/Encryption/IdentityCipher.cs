namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>Leaves values as they are, and reads none that is encrypted.</summary>
internal sealed class IdentityCipher : IValueCipher
{
    public static IdentityCipher Instance { get; } = new();

    public static bool IsEncrypted(ReadOnlySpan<byte> stored) => stored.StartsWith("k8s:enc:"u8);

    public Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain) => new(plain);

    public Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored) => IsEncrypted(stored.Span)
        ? Transformed.Failed("identity transformer tried to read encrypted data")
        : new(stored);
}
