using System.Buffers.Binary;
using System.Security.Cryptography;
using Keelson.Store.Host.Backups;

namespace Keelson.Machines.Backups;

/// <summary>Encrypts the archive of a cluster (docs/formats/cluster-backup.md).</summary>
internal sealed partial class BackupCipher
{
    private const int SaltBytes = 32;
    private const int KeyBytes = 32;
    private const int ChunkBytes = 1 << 16;
    private const int TagBytes = 16;

    private readonly byte[][] _secrets;

    /// <exception cref="IOException">The key file cannot be read, or is too short.</exception>
    public BackupCipher(string keyFile) => _secrets = BackupKey.ReadSecrets(keyFile);

    private static ReadOnlySpan<byte> Magic => "keelson-encrypted-backup-1\n"u8;

    /// <summary>Null without a key file.</summary>
    /// <inheritdoc cref="BackupCipher(string)" path="/exception"/>
    public static BackupCipher? Of(string? keyFile) => keyFile is null ? null : new(keyFile);

    /// <summary>Whether the key is wrong or the bytes are damaged, as opposed to a failure to read them.</summary>
    public static bool IsUndecryptable(IOException exception) =>
        exception.InnerException is CryptographicException or ArgumentException;

    public static bool IsEncrypted(string file) => BackupArchive.ReadHead(file).StartsWith(Magic);

    /// <summary>The encrypted file in pieces, each valid until the next is taken.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Encrypt(Stream plain)
    {
        byte[] salt = RandomNumberGenerator.GetBytes(SaltBytes);
        yield return (byte[])[.. Magic, .. salt];
        using AesGcm cipher = CreateCipher(_secrets[0], salt);
        byte[] chunk = new byte[ChunkBytes + TagBytes];
        for (long index = 0, length = ChunkBytes; length == ChunkBytes; index++)
        {
            length = plain.ReadAtLeast(chunk.AsSpan(..ChunkBytes), ChunkBytes, throwOnEndOfStream: false);
            yield return Encrypt(cipher, index, chunk, (int)length);
        }
    }

    /// <exception cref="IOException">The key is wrong, or the file is damaged or cut off.</exception>
    public Task DecryptAsync(Stream encrypted, Stream plain, CancellationToken stop) =>
        DecryptAsync(encrypted, plain, long.MaxValue, stop);

    /// <summary>Ends early, once it has written enough bytes.</summary>
    /// <inheritdoc cref="DecryptAsync(Stream, Stream, CancellationToken)"/>
    public async Task DecryptAsync(Stream encrypted, Stream plain, long enoughBytes, CancellationToken stop)
    {
        byte[] chunk = new byte[ChunkBytes + TagBytes];
        int head = Magic.Length + SaltBytes;
        int length = await encrypted.ReadAtLeastAsync(chunk.AsMemory(..head), head, throwOnEndOfStream: false, stop);
        byte[] salt = chunk.AsSpan(..length).StartsWith(Magic)
            ? chunk[Magic.Length..length]
            : throw new IOException(
                "expected an encrypted backup of Keelson, found something else", new CryptographicException());
        length = await ReadChunkAsync();
        using AesGcm cipher = CreateCipher(ChooseSecret(salt, chunk, length), salt);
        for (long index = 0; ; length = await ReadChunkAsync())
        {
            Decrypt(cipher, index++, chunk, length);
            await plain.WriteAsync(chunk.AsMemory(..length), stop);
            // The last chunk is shorter than the others, so a file that is cut at a chunk's end fails too.
            if (length < ChunkBytes || index * ChunkBytes >= enoughBytes)
            {
                return;
            }
        }

        async ValueTask<int> ReadChunkAsync() =>
            await encrypted.ReadAtLeastAsync(chunk, chunk.Length, throwOnEndOfStream: false, stop) - TagBytes;
    }

    private static ReadOnlyMemory<byte> Encrypt(AesGcm cipher, long index, byte[] chunk, int length)
    {
        Span<byte> text = chunk.AsSpan(..length);
        cipher.Encrypt(NonceOf(index), text, text, chunk.AsSpan(length, TagBytes));
        return chunk.AsMemory(..(length + TagBytes));
    }

    private static void Decrypt(AesGcm cipher, long index, byte[] chunk, int length)
    {
        try
        {
            Span<byte> text = chunk.AsSpan(0, length);
            cipher.Decrypt(NonceOf(index), text, chunk.AsSpan(length, TagBytes), text);
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentOutOfRangeException)
        {
            throw new IOException(
                index == 0 ? "the backup was encrypted with another key, or is damaged"
                    : $"the backup is damaged or cut off after {index * ChunkBytes} bytes",
                exception);
        }
    }

    private static byte[] NonceOf(long index)
    {
        byte[] nonce = new byte[12];
        BinaryPrimitives.WriteInt64BigEndian(nonce.AsSpan(^sizeof(long)), index);
        return nonce;
    }

    private static AesGcm CreateCipher(byte[] secret, byte[] salt) =>
        new(HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, KeyBytes, salt, Magic.ToArray()), TagBytes);

    private byte[] ChooseSecret(byte[] salt, byte[] firstChunk, int length)
    {
        foreach (byte[] secret in _secrets[..^1])
        {
            try
            {
                using AesGcm cipher = CreateCipher(secret, salt);
                Decrypt(cipher, 0, [.. firstChunk], length);
                return secret;
            }
            catch (IOException)
            {
                // The file does not name its key, so the next is tried.
            }
        }

        return _secrets[^1];
    }
}
