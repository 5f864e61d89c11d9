namespace Keelson.Validation;

/// <summary>Addresses, ports and their names (apimachinery, util/validation: validation.go, ip.go).</summary>
internal static class NetworkRules
{
    public const int PortMax = 65535;

    public static string? ValidateAddress(string text) =>
        NetworkAddress.TryParse(text, out _)
            ? null
            : "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";

    public static string? ValidateRange(string text) =>
        NetworkRange.TryParse(text, out _)
            ? null
            : "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

    /// <summary>The same as <see cref="CheckCanonicalAddress"/>, as a list.</summary>
    public static IReadOnlyList<string> ValidateCanonicalAddress(string text) =>
        CheckCanonicalAddress(text) is { } error ? [error] : [];

    /// <summary>
    /// Newer fields accept only canonical addresses (apimachinery, util/validation/ip.go: IsValidIP, IsValidCIDR).
    /// </summary>
    public static string? CheckCanonicalAddress(string text) =>
        !NetworkAddress.TryParse(text, out NetworkAddress address) ? ValidateAddress(text)
        : address.ToString() == text ? null
        : NetworkAddress.HasLeadingZeros(text) ? "must not have leading 0s"
        : IsMapped(text, address) ? "must not be an IPv4-mapped IPv6 address"
        : $"must be in canonical form ({GoStrings.Quote(address.ToString())})";

    /// <summary>Whether all parsers read the same address from the text, canonical or not.</summary>
    public static bool IsUnambiguous(string text) => NetworkAddress.TryParse(text, out NetworkAddress address)
        && !NetworkAddress.HasLeadingZeros(text) && !IsMapped(text, address);

    /// <inheritdoc cref="CheckCanonicalAddress"/>
    public static string? ValidateCanonicalRange(string text)
    {
        if (!NetworkRange.TryParse(text, out NetworkRange range))
        {
            return ValidateRange(text);
        }

        string first = text[..text.IndexOf('/', StringComparison.Ordinal)];
        _ = NetworkAddress.TryParse(first, out NetworkAddress address);
        string whole = $"{address}/{range.Length}";
        return NetworkAddress.HasLeadingZeros(text) ? "must not have leading 0s in IP or prefix length"
            : IsMapped(first, address) ? "must not have an IPv4-mapped IPv6 address"
            : address != range.First ? "must not have bits set beyond the prefix length"
            : whole == text ? null
            : $"must be in canonical form ({GoStrings.Quote(whole)})";
    }

    public static string? ValidatePort(int number) =>
        number is >= 1 and <= PortMax ? null : $"must be between 1 and {PortMax}, inclusive";

    public static void CheckPort(IntOrString port, FieldPath field, FieldFaults errors)
    {
        if (port.Text is { } name)
        {
            errors.InvalidIf(field, name, Names.FaultsOfPortName(name));
        }
        else
        {
            errors.InvalidIf(field, port.Number, ValidatePort(port.Number));
        }
    }

    /// <summary>Refuses loopback, link-local and other addresses that other hosts cannot reach.</summary>
    public static void CheckReachable(string text, FieldPath field, FieldFaults errors)
    {
        if (!NetworkAddress.TryParse(text, out NetworkAddress address))
        {
            return;
        }

        errors.InvalidIf(
            field,
            text,
            address.IsUnspecified ? $"may not be unspecified ({text})"
                : address.IsLoopback ? "may not be in the loopback range (127.0.0.0/8, ::1/128)"
                : address.IsLinkLocal ? "may not be in the link-local range (169.254.0.0/16, fe80::/10)"
                : address.IsLinkLocalMulticast
                    ? "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)"
                : null);
    }

    /// <summary>At most one address or network per IP version.</summary>
    public static bool AreOfDifferentVersions(IReadOnlyList<string> addresses) =>
        addresses.Count <= 1
        || (addresses.Count == 2 && IsVersion6(addresses[0]) != IsVersion6(addresses[1]));

    /// <summary>An IPv4 address in IPv6 notation, which some programs read as IPv4 and others as IPv6.</summary>
    public static bool IsMapped(string text, NetworkAddress address) =>
        !address.IsVersion6 && text.Contains(':', StringComparison.Ordinal);

    /// <summary>For an address or a network.</summary>
    public static bool IsVersion6(string text) =>
        NetworkAddress.TryParse(text.Split('/')[0], out NetworkAddress address) && address.IsVersion6;

    /// <summary>An address with the length of its network (apimachinery: IsValidInterfaceAddress).</summary>
    public static string? ValidateInterfaceAddress(string text) =>
        !NetworkRange.TryParse(text, out NetworkRange range)
            || !NetworkAddress.TryParse(text.Split('/')[0], out var own)
            ? "must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)"
            : $"{own}/{range.Length}" == text ? null : $"must be in canonical form (\"{own}/{range.Length}\")";
}
