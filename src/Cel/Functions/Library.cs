using Keelson.Cel.Costs;

namespace Keelson.Cel.Functions;

/// <summary>The functions of a version of Kubernetes (apiserver, pkg/cel/environment/base.go).</summary>
internal sealed class Library
{
    public static readonly CelType A = CelType.Parameter("A");
    public static readonly CelType B = CelType.Parameter("B");
    public static readonly CelType ListOfA = CelType.ListOf(A);
    public static readonly CelType MapOfAB = CelType.MapOf(A, B);
    public static readonly CelType Texts = CelType.ListOf(CelType.String);

    public static readonly CelType[] OrderedTypes =
    [
        CelType.Int, CelType.Uint, CelType.Double, CelType.Bool, CelType.Duration, CelType.Timestamp, CelType.String,
        CelType.Bytes,
    ];

    public static readonly Library Version133 = new(
    [
        .. Operators.All(), .. Conversions.All(), .. TimeFunctions.All(), .. OptionalFunctions.All(),
        .. ListFunctions.All(), .. StringFunctions.All(), .. RegexFunctions.All(), .. CelUrl.Functions(),
        .. CelQuantity.Functions(), .. CelAddress.Functions(), .. CelCidr.Functions(), .. CelFormat.Functions(),
        .. CelSemver.Functions(), .. AuthorizerFunctions.All(),
    ]);

    public static readonly Library Version134 =
        new([.. Version133._overloads.Values.SelectMany(static overloads => overloads), .. ListExtension.All()]);

    /// <summary>For the expressions of mutations (apiserver, pkg/cel/library/jsonpatch.go).</summary>
    public static readonly Library Mutations = new(
    [
        .. Version134._overloads.Values.SelectMany(static overloads => overloads),
        Overload.Global("jsonpatch.escapeKey", [CelType.String, CelType.String], EscapeKey, KubernetesCosts.Rewrite),
    ]);

    private static readonly Dictionary<string, CelType> Types = OrderedTypes
        .Concat([CelType.AnyList, CelType.AnyMap, CelType.AnyOptional, CelType.Null, CelType.Type])
        .Concat([CelAddress.AddressType, CelCidr.CidrType])
        .ToDictionary(static type => type.Name);

    private readonly Dictionary<string, Overload[]> _overloads;

    private Library(Overload[] overloads) => _overloads = overloads.GroupBy(static overload => overload.Function)
        .ToDictionary(static group => group.Key, static group => group.ToArray());

    /// <summary>Expressions may construct a <see cref="CelStruct"/>.</summary>
    public bool HasStructs => this == Mutations;

    /// <summary>Finds one of the types that expressions can name, as in type(x) == int.</summary>
    public static CelType? FindType(string name) => Types.GetValueOrDefault(name);

    public Overload[] Find(string function) => _overloads.GetValueOrDefault(function.TrimStart('.'), []);

    private static CelString EscapeKey(Operands operands)
    {
        string key = operands.Text(0);
        operands.Tracker.AllocateText(2L * key.Length);
        return new(key.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal));
    }
}
