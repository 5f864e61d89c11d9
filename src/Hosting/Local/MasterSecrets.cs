using System.Security.Cryptography;
using System.Text.Json;
using Keelson.Hosting.Flags;

namespace Keelson.Hosting.Local;

/// <summary>
/// What makes a machine a master: the CAs and the token signing key. They travel through the cluster encrypted with a
/// key that only the join line has, so the token alone makes nothing but a node. An arbiter gets its
/// <see cref="ArbiterFiles"/> in the same form.
/// </summary>
/// <param name="Files">The texts of the files in <c>pki</c>, by name.</param>
/// <param name="Flags">See <see cref="MachineFile.Flags"/>.</param>
/// <param name="Members">See <see cref="MachineFile.Introducers"/>.</param>
internal sealed record MasterSecrets(
    Dictionary<string, string> Files, IReadOnlyList<string> Flags, IReadOnlyList<string> Members)
{
    public const int KeyBytes = 32;

    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>See <see cref="MachineFile.Digests"/>.</summary>
    public Dictionary<string, string>? Digests { get; init; }

    /// <summary>The ID of the store's cluster, which each restore changes; null if it is not known.</summary>
    public ulong? StoreCluster { get; init; }

    /// <inheritdoc cref="Life.MachineRecord.IsDrill"/>
    public bool IsDrill { get; init; }

    public static MasterSecrets Read(
        SharedFlags shared, string directory, MachineFile machine, IReadOnlyList<string> members)
    {
        Dictionary<string, string> files = SharedKeys.Read(directory);
        foreach (string flag in shared.CopiedFiles)
        {
            if (machine.Cluster.Flags.Find(flag) is { } path)
            {
                files[FileOf(flag)] = File.ReadAllText(path);
            }
        }

        return new MasterSecrets(files, machine.Flags, members)
        {
            Digests = shared.Digest(directory, machine.Cluster.Flags),
        };
    }

    /// <exception cref="IOException">The key is wrong.</exception>
    public static MasterSecrets Decrypt(ReadOnlySpan<byte> encrypted, byte[] key)
    {
        using var cipher = new AesGcm(key, TagBytes);
        try
        {
            byte[] text = new byte[Math.Max(0, encrypted.Length - NonceBytes - TagBytes)];
            cipher.Decrypt(encrypted[..NonceBytes], encrypted[NonceBytes..^TagBytes], encrypted[^TagBytes..], text);
            return JsonSerializer.Deserialize(text, MachineJson.Default.MasterSecrets)!;
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentOutOfRangeException)
        {
            throw new IOException(
                "--key does not belong to this token: copy the whole line that `keelson token create` prints",
                exception);
        }
    }

    /// <summary>AES-GCM: nonce, text, tag.</summary>
    public byte[] Encrypt(byte[] key)
    {
        byte[] text = JsonSerializer.SerializeToUtf8Bytes(this, MachineJson.Default.MasterSecrets);
        byte[] all = RandomNumberGenerator.GetBytes(NonceBytes + text.Length + TagBytes);
        using var cipher = new AesGcm(key, TagBytes);
        cipher.Encrypt(all.AsSpan(..NonceBytes), text, all.AsSpan(NonceBytes..^TagBytes), all.AsSpan(^TagBytes));
        return all;
    }

    /// <summary>Writes the files, and returns the flags with the paths that they have here.</summary>
    public IReadOnlyList<string> Install(SharedFlags shared, string directory)
    {
        string folder = Path.Combine(directory, "pki");
        SharedKeys.Write(directory, Files, shared.CopiedFiles.Select(FileOf));
        return
        [
            .. from flag in Flags
               let name = GivenFlag.NameOf(flag)
               select shared.CopiedFiles.Contains(name) ? $"{name}={Path.Combine(folder, FileOf(name))}" : flag,
        ];
    }

    private static string FileOf(string flag) => $"{flag.TrimStart('-')}.pem";
}
