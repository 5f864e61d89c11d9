using Keelson.Cel.Evaluation;
using Keelson.Cel.Functions;
using Keelson.Objects.ResourceV1;

namespace Keelson.Cel;

/// <summary>What the selectors of devices can read (dynamic-resource-allocation, cel/compile.go).</summary>
internal static class DeviceExpressions
{
    private const string Variable = "device";
    private const string Sharing = "allowMultipleAllocations";

    /// <param name="knowsSharing">Whether devices can be allocated more than once.</param>
    public static CelEnvironment Extend(CelEnvironment environment, bool knowsSharing)
    {
        Dictionary<string, CelType> fields = new(StringComparer.Ordinal)
        {
            ["driver"] = CelType.String,
            ["attributes"] = ByDomainAndName(CelType.Dyn),
            ["capacity"] = ByDomainAndName(CelQuantity.Self),
        };
        if (knowsSharing)
        {
            fields[Sharing] = CelType.Bool;
        }

        return environment.WithBind().With(Variable, CelType.Object("kubernetes.DRADevice", fields));
    }

    public static CelBindings Bind(string driver, Device device) => new CelBindings().Set(Variable, CelMap.Of(
    [
        new("driver", new CelString(driver)),
        new(Sharing, CelBool.Of(device.AllowMultipleAllocations == true)),
        new("attributes", Group(driver, device.Attributes, ValueOf)),
        new("capacity", Group(driver, device.Capacity, static amount => CelQuantity.Parse(amount.Value.ToString()))),
    ]));

    private static CelType ByDomainAndName(CelType value) =>
        CelType.MapOf(CelType.String, CelType.MapOf(CelType.String, value));

    /// <summary>A name without a domain is in the driver's.</summary>
    private static Domains Group<T>(string driver, Dictionary<string, T>? values, Func<T, CelValue> convert) => new(
        CelMap.Of(
            from pair in values ?? []
            let slash = pair.Key.IndexOf('/', StringComparison.Ordinal)
            group KeyValuePair.Create(pair.Key[(slash + 1)..], convert(pair.Value))
                by slash < 0 ? driver : pair.Key[..slash] into domain
            select KeyValuePair.Create(domain.Key, (CelValue)CelMap.Of(domain))));

    private static CelValue ValueOf(DeviceAttribute attribute) => attribute switch
    {
        { Int: { } number } => new CelInt(number),
        { Bool: { } flag } => CelBool.Of(flag),
        { String: { } text } => new CelString(text),
        { Version: { } version } => CelSemver.Parse(version),
        _ => new CelError("unsupported attribute value"),
    };

    /// <summary>An unknown domain is empty, so that a selector can test for another driver's attributes.</summary>
    private sealed class Domains(CelMap known) : CelMap
    {
        private static readonly CelMap Empty = Of([]);

        public override int Count => known.Count;

        public override IEnumerable<CelValue> Keys => known.Keys;

        public override CelValue Find(CelValue key) => known.Find(key) ?? Empty;
    }
}
