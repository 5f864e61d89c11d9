namespace Keelson.Network.Dns;

/// <summary>
/// Names are strings in lower case without the last dot, a character for each byte; the root is empty. So equal names
/// are equal strings.
/// </summary>
internal static class DomainName
{
    /// <summary>A name has up to 255 bytes on the wire, of which the first length and the root take two.</summary>
    public const int LengthMax = 253;

    public const int LabelLengthMax = 63;

    /// <summary>Stands for a dot inside a label, which must not be taken for the end of one.</summary>
    public const char InnerDot = '\u012e';

    private const string IPv4Zone = ".in-addr.arpa";
    private const string IPv6Zone = ".ip6.arpa";
    private const int IPv6Digits = 32;

    /// <summary>A name as people write it.</summary>
    public static string Of(string text) => text.TrimEnd('.').ToLowerInvariant();

    /// <summary>Kubernetes allows names that DNS cannot carry, such as those with a label of 64 characters.</summary>
    public static bool IsValid(string name)
    {
        foreach (Range label in name.AsSpan().Split('.'))
        {
            if (name.AsSpan(label).Length is 0 or > LabelLengthMax)
            {
                return false;
            }
        }

        return name.Length <= LengthMax && System.Text.Ascii.IsValid(name);
    }

    /// <summary>The name of an address for reverse lookups.</summary>
    public static string Reverse(IPAddress address) => address.Family == IPFamily.IPv4
        ? string.Join('.', Enumerable.Reverse(address.GetAddressBytes())) + IPv4Zone
        : string.Join('.', Convert.ToHexStringLower(address.GetAddressBytes()).Reverse()) + IPv6Zone;

    /// <returns>Null unless the name is exactly what <see cref="Reverse"/> gives for an address.</returns>
    public static IPAddress? ParseReverse(string name)
    {
        IPAddress? address = null;
        if (name.EndsWith(IPv4Zone, StringComparison.Ordinal))
        {
            address = Addresses.Parse(string.Join('.', Enumerable.Reverse(name[..^IPv4Zone.Length].Split('.'))));
        }
        else if (name.EndsWith(IPv6Zone, StringComparison.Ordinal))
        {
            char[] digits = [.. name[..^IPv6Zone.Length].Where(char.IsAsciiHexDigit).Reverse()];
            address = digits.Length == IPv6Digits ? new IPAddress(Convert.FromHexString(digits)) : null;
        }

        return address is not null && Reverse(address) == name ? address : null;
    }

    /// <summary>An address as one label: "10-0-0-1", "fd00--1". A label does not end with a dash.</summary>
    public static string Dashed(IPAddress address)
    {
        string label = address.ToString().Replace('.', '-').Replace(':', '-');
        return label.EndsWith('-') ? label + "0" : label;
    }

    /// <returns>Null if the label is no address.</returns>
    public static IPAddress? ParseDashed(string label)
    {
        if (!label.All(static character => character == '-' || char.IsAsciiHexDigit(character)))
        {
            return null;
        }

        // An IPv4 address has one name, without leading zeros.
        return Addresses.Parse(label.Replace('-', '.')) is { } four && Dashed(four) == label ? four
            : label.Contains('-', StringComparison.Ordinal) ? Addresses.Parse(label.Replace('-', ':'))
            : null;
    }
}
