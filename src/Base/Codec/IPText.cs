using System.Diagnostics.CodeAnalysis;
using System.Net;

namespace Keelson.Base.Codec;

/// <summary>
/// Parses IP addresses as the Kubernetes API does: IPv4 is four decimal numbers, even with leading zeros (k8s.io/utils,
/// net/parse.go). .NET's own parsers read "010" as octal, and take "1" and "0x7f.1" for addresses.
/// </summary>
[SuppressMessage("ApiDesign", "RS0030", Justification = "Addresses are plain values; no socket is used.")]
internal static class IPText
{
    private const int MappedPrefixLength = 96;

    /// <summary>Parses an address.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, [NotNullWhen(true)] out IPAddress? address)
    {
        if (text is ['[', .. var inner, ']'] && inner.Contains(':'))
        {
            text = inner;
        }

        int last = text.LastIndexOf(':') + 1;
        address = ParseIPv4(text[last..]);
        return last == 0
            ? address is not null
            : IPAddress.TryParse(address is null ? text : $"{text[..last]}{address}", out address);
    }

    /// <summary>Parses a CIDR. Host bits and a zone are dropped, and an IPv4-mapped network becomes IPv4.</summary>
    public static bool TryParseNetwork(ReadOnlySpan<char> text, out IPNetwork network)
    {
        network = default;
        int slash = text.IndexOf('/');
        if (slash < 0 || !TryParse(text[..slash], out IPAddress? address)
            || !TryParseByte(text[(slash + 1)..], out byte length) || length > address.GetAddressBytes().Length * 8)
        {
            return false;
        }

        network = address.IsIPv4MappedToIPv6 && length >= MappedPrefixLength
            ? new IPNetwork(address.MapToIPv4(), length - MappedPrefixLength)
            : new IPNetwork(new IPAddress(address.GetAddressBytes()), length);
        return true;
    }

    /// <summary>Parses an address with a port, which is 0 if it is missing.</summary>
    public static bool TryParseEndPoint(ReadOnlySpan<char> text, [NotNullWhen(true)] out IPEndPoint? endPoint)
    {
        int colon = text.LastIndexOf(':');
        bool hasPort = colon > 0 && (text[colon - 1] == ']' || text.IndexOf(':') == colon);
        ushort port = 0;
        endPoint = TryParse(hasPort ? text[..colon] : text, out IPAddress? address)
            && (!hasPort || ushort.TryParse(text[(colon + 1)..], NumberStyles.None, null, out port))
                ? new IPEndPoint(address, port)
                : null;
        return endPoint is not null;
    }

    /// <summary>Parses an address, or throws <see cref="FormatException"/>.</summary>
    public static IPAddress Parse(string text) =>
        TryParse(text, out IPAddress? address) ? address : throw Invalid("an IP address", text);

    /// <summary>Parses a CIDR, or throws <see cref="FormatException"/>.</summary>
    public static IPNetwork ParseNetwork(string text) =>
        TryParseNetwork(text, out IPNetwork network) ? network : throw Invalid("a network such as 10.0.0.0/8", text);

    /// <summary>Parses an address with a port, or throws <see cref="FormatException"/>.</summary>
    public static IPEndPoint ParseEndPoint(string text) =>
        TryParseEndPoint(text, out IPEndPoint? endPoint) ? endPoint : throw Invalid("an IP address and a port", text);

    /// <summary>
    /// For flags, which also take the short forms of inet_aton(3), such as 0 and 127.1, but never octal. Writes the
    /// IPv4 address in an address, endpoint, CIDR or URL as four decimal numbers, and leaves other text as it is.
    /// </summary>
    public static string Expand(string text)
    {
        int start = text.IndexOf("://", StringComparison.Ordinal) is >= 0 and var scheme ? scheme + "://".Length : 0;
        string ca = text[start..].Split('/', '?', '#')[0];
        int user = ca.LastIndexOf('@') + 1;
        // IPv6 has more colons, and the host of a unix URL is a file name.
        return ca[user..].Split(':') is [var host, ..] and { Length: <= 2 }
            && !text.StartsWith("unix", StringComparison.Ordinal)
            ? text[..(start + user)] + ExpandHost(host) + text[(start + user + host.Length)..]
            : text;
    }

    private static string ExpandHost(string host)
    {
        ulong?[] parts = Array.ConvertAll(host.Trim().Split('.'), ParseNumber);
        if (parts.Contains(null))
        {
            return host;
        }

        // Even an invalid address loses its leading zeros: as octal, Uri would find 0377.0.0.1 valid.
        string decimals = string.Join('.', parts);
        return IPAddress.TryParse(decimals, out IPAddress? address) ? address.ToString() : decimals;
    }

    private static ulong? ParseNumber(string text) =>
        (text is ['0', 'x' or 'X', .. var hex]
            ? ulong.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong number)
            : ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number)) ? number : null;

    private static FormatException Invalid(string expected, string text) =>
        new($"expected {expected}, found \"{text}\"");

    private static bool TryParseByte(ReadOnlySpan<char> text, out byte value) =>
        byte.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value);

    private static IPAddress? ParseIPv4(ReadOnlySpan<char> text)
    {
        Span<byte> bytes = stackalloc byte[4];
        int count = 0;
        foreach (Range part in text.Split('.'))
        {
            if (count == bytes.Length || !TryParseByte(text[part], out bytes[count++]))
            {
                return null;
            }
        }

        return count == bytes.Length ? new IPAddress(bytes) : null;
    }
}
