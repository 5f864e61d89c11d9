using System.Net;

namespace Keelson.ApiServer.Addresses;

/// <summary>Ports from the first to the last, both included.</summary>
/// <param name="First">At least 1.</param>
/// <param name="Last">At most 65535.</param>
public readonly record struct PortRange(int First, int Last)
{
    /// <summary>Reads <c>30000-32767</c>, <c>30000+2767</c> or a single port, as kube-apiserver does.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out PortRange range)
    {
        range = default;
        int sign = text.IndexOfAny('-', '+');
        if (!TryParsePort(sign < 0 ? text : text[..sign], out ushort first)
            || !TryParsePort(text[(sign + 1)..], out ushort second))
        {
            return false;
        }

        range = new PortRange(first, sign >= 0 && text[sign] == '+' ? first + second : second);
        return first > 0 && range.Last >= first && range.Last <= IPEndPoint.MaxPort;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{First}-{Last}");

    private static bool TryParsePort(ReadOnlySpan<char> text, out ushort port) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port);
}
