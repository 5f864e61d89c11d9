using Keelson.Cel.Costs;
using Keelson.Objects;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>ip('10.0.0.1') and its functions (apiserver, pkg/cel/library/ip.go).</summary>
internal sealed class CelAddress(NetworkAddress value) : CelValue
{
    public static readonly T AddressType = T.Opaque("net.IP");

    public NetworkAddress Value => value;

    public override T Type => AddressType;

    public override long Size => value.Bits / 8;

    public static IEnumerable<Overload> Functions() =>
    [
        Global("ip", [T.String, AddressType], static x => Parse(x.Text(0)), KubernetesCosts.Parse),
        Global("isIP", [T.String, T.Bool], static x => CelBool.Of(Parse(x.Text(0)) is CelAddress),
            KubernetesCosts.Parse),
        Global("ip.isCanonical", [T.String, T.Bool], IsCanonical, KubernetesCosts.ParseAndWrite),
        Global("string", [AddressType, T.String], static x => Conversions.ToText(x[0])),
        Member("family", [AddressType, T.Int], static x => new CelInt(x.As<CelAddress>(0).Value.IsVersion6 ? 6 : 4)),
        Test("isUnspecified", static address => address.IsUnspecified),
        Test("isLoopback", static address => address.IsLoopback),
        Test("isLinkLocalMulticast", static address => address.IsLinkLocalMulticast),
        Test("isLinkLocalUnicast", static address => address.IsLinkLocal),
        Test("isGlobalUnicast", static address => !(address.IsUnspecified || address.IsLoopback || address.IsLinkLocal
            || (address.IsVersion6
                ? address.Value >> 120 == 0xff
                : address.Value >> 28 == 0xe || address.Value == uint.MaxValue))),
    ];

    public static CelValue Parse(string text)
    {
        string[] zoned = text.Contains(':', StringComparison.Ordinal) ? text.Split('%', 2) : [text];
        return Validate(zoned[0], out NetworkAddress address) is { } error
            ? new CelError($"IP Address {GoStrings.Quote(text)} parse error during conversion from string: {error}")
            : zoned.Length > 1 ? new CelError($"IP address {GoStrings.Quote(text)} with zone value is not allowed")
            : RefuseMapped(text, address) ?? (CelValue)new CelAddress(address);
    }

    /// <summary>Stricter than Kubernetes' fields: no leading zeros. For IPv4 in the words of Go's netip.</summary>
    public static string? Validate(string text, out NetworkAddress address)
    {
        bool isAddress = NetworkAddress.TryParse(text, out address);
        int first = text.AsSpan().IndexOfAny(".:");
        string? error = first < 0 ? "unable to parse IP"
            : text[first] == '.' ? ValidateVersion4(text)
            : !isAddress ? "expected up to 8 fields of up to 4 hexadecimal digits, and one :: for those left out"
            : text.Contains('.', StringComparison.Ordinal) ? ValidateVersion4(text[(text.LastIndexOf(':') + 1)..])
            : null;
        return error is null ? null : $"ParseAddr({GoStrings.Quote(text)}): {error}";
    }

    public static CelError? RefuseMapped(string text, NetworkAddress address) =>
        !address.IsVersion6 && text.Contains(':', StringComparison.Ordinal)
            ? new CelError($"IPv4-mapped IPv6 address {GoStrings.Quote(text)} is not allowed")
            : null;

    public override bool IsEqualTo(CelValue other, CostTracker tracker) =>
        other is CelAddress address && address.Value == value;

    public override string ToString() => value.ToString();

    private static string? ValidateVersion4(string text)
    {
        int field = 0;
        int digits = 0;
        int dots = 0;
        for (int index = 0; index < text.Length; index++)
        {
            bool isDot = text[index] == '.';
            string? error = !isDot && !char.IsAsciiDigit(text[index]) ? $"unexpected character (at {Rest(index)})"
                : isDot && (digits == 0 || index == text.Length - 1)
                    ? $"IPv4 field must have at least one digit (at {Rest(index)})"
                : isDot ? (++dots == 4 ? "IPv4 address too long" : null)
                : digits == 1 && field == 0 ? "IPv4 field has octet with leading zero"
                : field * 10 + text[index] - '0' > 255 ? "IPv4 field has value >255"
                : null;
            if (error is not null)
            {
                return error;
            }

            field = isDot ? 0 : field * 10 + text[index] - '0';
            digits = isDot ? 0 : digits + 1;
        }

        return dots < 3 ? "IPv4 address too short" : null;

        string Rest(int index) => GoStrings.Quote(text[index..]);
    }

    private static Overload Test(string function, Func<NetworkAddress, bool> holds) =>
        Member(function, [AddressType, T.Bool], x => CelBool.Of(holds(x.As<CelAddress>(0).Value)));

    private static CelValue IsCanonical(Operands x) =>
        Parse(x.Text(0)) is var address && address is CelError ? address : CelBool.Of(address.ToString() == x.Text(0));
}
