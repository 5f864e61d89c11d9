using Keelson.Cel.Costs;
using Keelson.Objects;
using static Keelson.Cel.Functions.Overload;
using K = Keelson.Cel.Costs.KubernetesCosts;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>
/// cidr('10.0.0.1/8') and its functions (apiserver, pkg/cel/library/cidr.go). It keeps the host's bits.
/// </summary>
internal sealed class CelCidr(NetworkAddress address, int length) : CelValue
{
    public static readonly T CidrType = T.Opaque("net.CIDR");

    private const string ParseError = "network address parse error during conversion from string: ";

    public override T Type => CidrType;

    public override long Size => (length + 7) / 8;

    private NetworkAddress Address => address;

    private int Length => length;

    public static IEnumerable<Overload> Functions() =>
    [
        Global("cidr", [T.String, CidrType], static x => Parse(x.Text(0)), K.Parse),
        Global("isCIDR", [T.String, T.Bool], static x => CelBool.Of(Parse(x.Text(0)) is CelCidr), K.Parse),
        Global("string", [CidrType, T.String], static x => Conversions.ToText(x[0])),
        Containment(
            "containsIP", T.String,
            static x => CelAddress.Parse(x.Text(1)) as CelAddress ?? (CelValue)CelError.NoOverload),
        Containment("containsIP", CelAddress.AddressType, static x => x[1]),
        Containment("containsCIDR", T.String, static x => Parse(x.Text(1))),
        Containment("containsCIDR", CidrType, static x => x[1]),
        Member("ip", [CidrType, CelAddress.AddressType], static x => new CelAddress(x.As<CelCidr>(0).Address)),
        Member("prefixLength", [CidrType, T.Int], static x => new CelInt(x.As<CelCidr>(0).Length)),
        Member("masked", [CidrType, CidrType], static x => x.As<CelCidr>(0).Masked()),
    ];

    public override bool IsEqualTo(CelValue other, CostTracker tracker) =>
        other is CelCidr range && range.Address == address && range.Length == length;

    public override string ToString() => $"{address}/{length}";

    private static Overload Containment(string function, T type, Body other)
    {
        CallCost cost = K.Containment(ofRange: function == "containsCIDR", parses: type == T.String);
        return Member(function, [CidrType, type, T.Bool], x => x.As<CelCidr>(0).Contains(other(x)), cost);
    }

    private static CelValue Parse(string text)
    {
        int slash = text.LastIndexOf('/');
        string bits = text[(slash + 1)..];
        NetworkAddress address = default;
        int length = 0;
        string? error = slash < 0 ? "no '/'" : CelAddress.Validate(text[..slash], out address) ?? (
            bits is ['0', _, ..] || !int.TryParse(bits, NumberStyles.None, CultureInfo.InvariantCulture, out length)
                ? $"bad bits after slash: {GoStrings.Quote(bits)}"
                : length > (text.Contains(':', StringComparison.Ordinal) ? 128 : 32) ? "prefix length out of range"
                : null);
        return error is not null
            ? new CelError($"{ParseError}{ParseError}netip.ParsePrefix({GoStrings.Quote(text)}): {error}")
            : CelAddress.RefuseMapped(text, address) is { } mapped ? new CelError(ParseError + mapped.Message)
            : new CelCidr(address, length);
    }

    private CelCidr Masked() => new(Mask(address), length);

    private NetworkAddress Mask(NetworkAddress any) =>
        any with { Value = length == 0 ? 0 : any.Value >> (address.Bits - length) << (address.Bits - length) };

    private CelValue Contains(CelValue other) => other switch
    {
        CelAddress inner => CelBool.Of(Mask(inner.Value) == Mask(address)),
        CelCidr inner => CelBool.Of(inner.Length >= length && Mask(inner.Address) == Mask(address)),
        _ => other,
    };
}
