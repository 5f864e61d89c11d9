using System.Buffers.Binary;
using System.Security.Cryptography;
using Keelson.Base.Seams;

namespace Keelson.ApiServer.Requests;

/// <summary>Names with a random suffix, and uids (apiserver, pkg/storage/names/generate.go).</summary>
/// <param name="random">Deterministic in simulations; null for cryptographic random numbers.</param>
internal sealed class RandomNames(IRandom? random)
{
    /// <summary>Without vowels, so that suffixes are no words.</summary>
    private const string SuffixCharacters = "bcdfghjklmnpqrstvwxz2456789";

    private const int SuffixLength = 5;
    private const int NameLengthMax = 63;

    /// <summary>Appends a random suffix; a long prefix is truncated.</summary>
    public string Generate(string prefix) =>
        prefix[..Math.Min(prefix.Length, NameLengthMax - SuffixLength)] + Suffix();

    public string NewUid()
    {
        if (random is null)
        {
            return Guid.NewGuid().ToString();
        }

        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, random.Next());
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[sizeof(ulong)..], random.Next());
        return new Guid(bytes).ToString();
    }

    /// <summary>Not negative.</summary>
    public int NewNumber() =>
        random is null ? RandomNumberGenerator.GetInt32(int.MaxValue) : (int)(random.Next() % int.MaxValue);

    private string Suffix() => random is null
        ? RandomNumberGenerator.GetString(SuffixCharacters, SuffixLength)
        : string.Concat(Enumerable.Range(0, SuffixLength).Select(_ =>
            SuffixCharacters[(int)(random.Next() % (ulong)SuffixCharacters.Length)]));
}
