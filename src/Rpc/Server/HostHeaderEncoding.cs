using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Rpc.Server;

/// <summary>
/// Reads the host of a request as leniently as Go's servers do. etcd's clients up to 3.4 send their whole endpoint,
/// <c>http://127.0.0.1:2379</c>, as <c>:authority</c>. Kestrel rejects everything but <c>host:port</c>.
/// </summary>
internal sealed class HostHeaderEncoding : Encoding
{
    /// <summary>Replaces an invalid host. It is on no list of allowed hosts.</summary>
    private const string Unreadable = "invalid";

    private static readonly HostHeaderEncoding Instance = new();

    private static readonly SearchValues<char> HostCharacters = SearchValues.Create(
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~");

    private HostHeaderEncoding()
    {
    }

    /// <summary>For Kestrel, which would refuse a header that is not UTF-8. Go accepts any bytes.</summary>
    public static Encoding Select(string header) => header == "Host" ? Instance : UTF8;

    /// <summary>The host and port in a header's text, or a replacement that Kestrel accepts.</summary>
    public static string Read(string text)
    {
        int scheme = text.IndexOf("://", StringComparison.Ordinal);
        string host = scheme < 0 ? text : text[(scheme + "://".Length)..];
        int end = host.IndexOf('/', StringComparison.Ordinal);
        if (end >= 0)
        {
            host = host[..end];
        }

        return IsHost(host) ? host : Unreadable;
    }

    public override string GetString(byte[] bytes, int index, int count) =>
        Read(Latin1.GetString(bytes, index, count));

    public override int GetCharCount(byte[] bytes, int index, int count) => GetString(bytes, index, count).Length;

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
    {
        string text = GetString(bytes, byteIndex, byteCount);
        text.CopyTo(0, chars, charIndex, text.Length);
        return text.Length;
    }

    public override int GetMaxCharCount(int byteCount) => Math.Max(byteCount, Unreadable.Length);

    public override int GetByteCount(char[] chars, int index, int count) => Latin1.GetByteCount(chars, index, count);

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        Latin1.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetMaxByteCount(int charCount) => Latin1.GetMaxByteCount(charCount);

    /// <summary>
    /// Accepts what Kestrel accepts: a name or address, and a port in digits (10.0, HttpUtilities.IsHostHeaderValid).
    /// </summary>
    private static bool IsHost(string host)
    {
        int colon = host.LastIndexOf(':');
        bool isAddress = host.StartsWith('[');
        bool hasPort = colon >= 0 && (!isAddress || host[colon - 1] == ']');
        if (hasPort && !(colon + 1 < host.Length && host.AsSpan(colon + 1).IndexOfAnyExceptInRange('0', '9') < 0))
        {
            return false;
        }

        ReadOnlySpan<char> name = hasPort ? host.AsSpan(0, colon) : host;
        return isAddress
            ? name.EndsWith("]") && IPText.TryParse(name, out _)
            : !name.ContainsAnyExcept(HostCharacters);
    }
}
