using Keelson.Cel.Costs;
using Keelson.Objects;
using Keelson.Objects.Rules;
using static Keelson.Cel.Functions.Overload;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>
/// format.dns1123Label().validate(text), and the other formats (apiserver, pkg/cel/library/format.go).
/// </summary>
internal sealed class CelFormat(int patternSize, Func<string, IReadOnlyList<string>> errorsOf) : CelValue,
KubernetesCosts.IPattern
{
    private static readonly T Self = T.Object("kubernetes.NamedFormat");

    private static readonly Re2 Uuid =
        Pattern("(?i)^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$");
    private static readonly Re2 Base64 =
        Pattern("^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{4})$");
    private static readonly Re2 Time = Pattern(@"(?i)^([01]\d|2[0-3]):[0-5]\d:[0-5]\d(.\d+)?(z|[+-]\d\d:\d\d)$");

    private static readonly Dictionary<string, CelFormat> ByName = new()
    {
        ["dns1123Label"] = new(30, Names.FaultsOfDnsLabel),
        ["dns1123Subdomain"] = new(60, Names.FaultsOfSubdomain),
        ["dns1035Label"] = new(30, Names.FaultsOfDns1035Label),
        ["qualifiedName"] = new(60, Names.FaultsOfQualifiedName),
        ["dns1123LabelPrefix"] = new(30, static text => Names.FaultsOfBeginning(text, Names.FaultsOfDnsLabel)),
        ["dns1123SubdomainPrefix"] = new(60, static text => Names.FaultsOfBeginning(text, Names.FaultsOfSubdomain)),
        ["dns1035LabelPrefix"] = new(30, static text => Names.FaultsOfBeginning(text, Names.FaultsOfDns1035Label)),
        ["labelValue"] = new(40, Names.FaultsOfLabelValue),
        ["uri"] =
            new(1103, static text => CelUrl.Parse(text, isRequest: true) is CelError error ? [error.Message] : []),
        ["uuid"] = new(70, static text => Uuid.IsMatch(text) ? [] : ["does not match the UUID format"]),
        ["byte"] = new(84, static text => Base64.IsMatch(text) ? [] : ["invalid base64"]),
        ["date"] = new(71, static text => IsDate(text) ? [] : ["invalid date"]),
        ["datetime"] = new(71, static text =>
            text.Split('T', 't') is [var date, var time, ..] && IsDate(date) && Time.IsMatch(time)
                ? []
                : ["invalid datetime"]),
    };

    public int PatternSize => patternSize;

    public override T Type => Self;

    public static IEnumerable<Overload> Functions() =>
    [
        .. ByName.Select(static format => Global($"format.{format.Key}", [Self], _ => format.Value)),
        Global("format.named", [T.String, T.OptionalOf(Self)],
            static x => new CelOptional(ByName.GetValueOrDefault(x.Text(0)))),
        Member(
            "validate", [Self, T.String, T.OptionalOf(Library.Texts)],
            static x => x.As<CelFormat>(0).Validate(x.Text(1)),
            KubernetesCosts.Validate),
    ];

    public override bool IsEqualTo(CelValue other, CostTracker tracker) => other == this;

    private static bool IsDate(string text) => text.Length == 10 && CelTimestamp.Parse($"{text}T00:00:00Z") is not null;

    private static Re2 Pattern(string text) =>
        Re2.TryParse(text, out Re2? pattern, out string error) ? pattern : throw new FormatException(error);

    private CelOptional Validate(string text) =>
        new(errorsOf(text) is { Count: > 0 } errors ? CelList.Of(errors) : null);
}
