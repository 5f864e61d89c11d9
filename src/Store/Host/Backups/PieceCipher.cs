using System.Buffers.Binary;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Store.Host.Backups;

/// <summary>
/// Compresses and encrypts the files of a continuous backup (docs/formats/piece.md). Without a key file the
/// secret is empty: anybody can then read the files, but damage still shows.
/// </summary>
/// <param name="others">Further secrets that open files.</param>
internal sealed class PieceCipher(byte[] secret, params byte[][] others)
{
    private const int VersionOffset = 8;
    private const int LengthOffset = 12;
    private const int KeyIdOffset = 16;
    private const int SaltOffset = 24;
    private const int ChecksumOffset = 56;
    private const int HeaderBytes = 64;
    private const int KeyBytes = 32;
    private const int TagBytes = 16;

    /// <summary>Each file has a key of its own, which encrypts once.</summary>
    private static readonly byte[] Nonce = new byte[12];

    /// <summary>Tells a wrong key from damage; 0 without a key.</summary>
    public ulong KeyId { get; } = IdOf(secret);

    private static ReadOnlySpan<byte> Magic => "KEELPIEC"u8;

    /// <exception cref="IOException">The key file cannot be read, or is too short.</exception>
    public static PieceCipher Of(string? keyFile)
    {
        byte[][] secrets = keyFile is null ? [[]] : BackupKey.ReadSecrets(keyFile);
        return new PieceCipher(secrets[0], secrets[1..]);
    }

    /// <param name="path">The file's folder and name. It cannot be read under others.</param>
    public void Seal(string path, ReadOnlySpan<byte> plain, PooledBuffer file)
    {
        Span<byte> all = file.GetSpan(HeaderBytes + PieceCompression.BytesMax(plain.Length) + TagBytes);
        Magic.CopyTo(all);
        BinaryPrimitives.WriteInt32LittleEndian(all[VersionOffset..], FileFormat.Piece.Newest);
        BinaryPrimitives.WriteInt32LittleEndian(all[LengthOffset..], plain.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(all[KeyIdOffset..], KeyId);
        RandomNumberGenerator.Fill(all[SaltOffset..ChecksumOffset]);
        BinaryPrimitives.WriteUInt64LittleEndian(all[ChecksumOffset..], ChecksumOf(all));

        int length = PieceCompression.Write(plain, all[HeaderBytes..^TagBytes]);
        Span<byte> body = all.Slice(HeaderBytes, length);
        using AesGcm cipher = CreateCipher(secret, all, path);
        cipher.Encrypt(Nonce, body, body, all.Slice(HeaderBytes + length, TagBytes));
        file.Advance(HeaderBytes + length + TagBytes);
    }

    /// <summary>Returns what is wrong with the file, or null.</summary>
    /// <exception cref="StoreVersionException">A newer program wrote it.</exception>
    public string? Open(string path, ReadOnlySpan<byte> file, PooledBuffer plain)
    {
        const string Damaged = "is damaged";
        if (file.Length < HeaderBytes + TagBytes
            || BinaryPrimitives.ReadUInt64LittleEndian(file[ChecksumOffset..]) != ChecksumOf(file)
            || !FileFormat.Piece.Reads(BinaryPrimitives.ReadInt32LittleEndian(file[VersionOffset..]), path))
        {
            return Damaged;
        }

        ulong keyId = BinaryPrimitives.ReadUInt64LittleEndian(file[KeyIdOffset..]);
        if ((keyId == KeyId ? secret : Array.Find(others, other => IdOf(other) == keyId)) is not { } fitting)
        {
            return (keyId, KeyId) switch
            {
                (0, _) => "is not encrypted, and a key file was given",
                (_, 0) => "is encrypted, and no key file was given",
                _ => "is encrypted with another key",
            };
        }

        ReadOnlySpan<byte> body = file[HeaderBytes..^TagBytes];
        var decrypted = new PooledBuffer();
        try
        {
            Span<byte> compressed = decrypted.GetSpan(body.Length)[..body.Length];
            using AesGcm cipher = CreateCipher(fitting, file, path);
            cipher.Decrypt(Nonce, body, file[^TagBytes..], compressed);
            int length = BinaryPrimitives.ReadInt32LittleEndian(file[LengthOffset..]);
            bool isWhole = BrotliDecoder.TryDecompress(compressed, plain.GetSpan(length), out int written);
            plain.Advance(written);
            return isWhole && written == length ? null : Damaged;
        }
        catch (AuthenticationTagMismatchException)
        {
            return Damaged;
        }
        finally
        {
            decrypted.Release();
        }
    }

    private static ulong ChecksumOf(ReadOnlySpan<byte> file) => Hash64.Compute(file[..ChecksumOffset], 0);

    private static ulong IdOf(byte[] secret) =>
        secret.Length == 0 ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(HMACSHA256.HashData(secret, Magic));

    private static AesGcm CreateCipher(byte[] secret, ReadOnlySpan<byte> file, string path) => new(
        HKDF.DeriveKey(
            HashAlgorithmName.SHA256, [.. Magic, .. secret], KeyBytes, [.. file[..HeaderBytes]],
            Encoding.UTF8.GetBytes(path)),
        TagBytes);
}
