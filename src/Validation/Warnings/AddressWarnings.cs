namespace Keelson.Validation.Warnings;

/// <summary>
/// Warnings about ambiguous addresses (apimachinery, util/validation/ip.go: GetWarningsForIP, GetWarningsForCIDR).
/// </summary>
internal static class AddressWarnings
{
    public static IEnumerable<string> Of(string text, FieldPath field)
    {
        if (!NetworkAddress.TryParse(text, out NetworkAddress address) || address.ToString() == text)
        {
            yield break;
        }

        yield return address.IsVersion6 && !NetworkAddress.HasLeadingZeros(text)
            ? $"{field}: IPv6 address {GoStrings.Quote(text)} should be in RFC 5952 canonical format "
                + $"({GoStrings.Quote(address.ToString())})"
            : $"{field}: non-standard IP address {GoStrings.Quote(text)} will be considered invalid in a future "
                + $"Kubernetes release: use {GoStrings.Quote(address.ToString())}";
    }

    public static IEnumerable<string> Of(List<string>? texts, FieldPath field) =>
        (texts ?? []).SelectMany((text, index) => Of(text, field.At(index)));

    public static IEnumerable<string> OfRange(string text, FieldPath field)
    {
        if (!NetworkRange.TryParse(text, out NetworkRange range) || range.ToString() == text)
        {
            yield break;
        }

        string first = text[..text.IndexOf('/', StringComparison.Ordinal)];
        _ = NetworkAddress.TryParse(first, out NetworkAddress address);
        string canonical = GoStrings.Quote(range.ToString());
        bool isAmbiguous = address != range.First;
        if (isAmbiguous)
        {
            yield return $"{field}: CIDR value {GoStrings.Quote(text)} is ambiguous in this context "
                + $"(should be {canonical} or {GoStrings.Quote($"{address}/{address.Bits}")}?)";
        }

        if (NetworkAddress.HasLeadingZeros(text) || NetworkRules.IsMapped(first, address))
        {
            yield return $"{field}: non-standard CIDR value {GoStrings.Quote(text)} will be considered invalid in a "
                + $"future Kubernetes release: use {canonical}";
        }
        else if (!isAmbiguous)
        {
            yield return $"{field}: IPv6 CIDR value {GoStrings.Quote(text)} should be in RFC 5952 canonical format "
                + $"({canonical})";
        }
    }

    public static IEnumerable<string> OfRanges(List<string>? texts, FieldPath field) =>
        (texts ?? []).SelectMany((text, index) => OfRange(text, field.At(index)));
}
