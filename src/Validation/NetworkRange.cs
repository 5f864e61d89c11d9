namespace Keelson.Validation;

/// <summary>An IP network: <c>10.0.0.0/8</c>.</summary>
/// <param name="Length">The prefix length.</param>
internal readonly record struct NetworkRange(NetworkAddress First, int Length)
{
    public static bool TryParse(ReadOnlySpan<char> text, out NetworkRange range)
    {
        range = default;
        int slash = text.IndexOf('/');
        if (slash < 0
            || !NetworkAddress.TryParse(text[..slash], out NetworkAddress address)
            || !byte.TryParse(text[(slash + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out byte length)
            || length > address.Bits)
        {
            return false;
        }

        range = new NetworkRange(address with { Value = Mask(address, length) }, length);
        return true;
    }

    public bool Contains(NetworkAddress address) =>
        address.IsVersion6 == First.IsVersion6 && Mask(address, Length) == First.Value;

    public override string ToString() => $"{First}/{Length}";

    private static UInt128 Mask(NetworkAddress address, int length)
    {
        int rest = address.Bits - length;
        return rest == 128 ? 0 : address.Value >> rest << rest;
    }
}
