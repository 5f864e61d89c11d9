using System.Text;
using Keelson.Objects.Patches;

namespace Keelson.Cel.Tests;

/// <summary>An environment with a variable of each usual type, and their values.</summary>
internal static class Sample
{
    public static readonly CelEnvironment Environment = CelEnvironment.ForStored
        .With("i", CelType.Int).With("s", CelType.String).With("l", CelType.ListOf(CelType.Int))
        .With("ls", CelType.ListOf(CelType.String)).With("m", CelType.MapOf(CelType.String, CelType.String))
        .With("d", CelType.Dyn);

    private const string Values = """
        {"i":7,"s":"héllo wörld, a long enough text","l":[3,1,2],"ls":["b","a","a longer string than ten"],
        "m":{"k":"v"},"d":{"a":{"b":1,"l":[{"n":"x"},{"n":"y","o":2.5}]},"s":"text","n":null,"t":true}}
        """;

    public static DocumentNode Json(string text) => DocumentNode.Parse(Encoding.UTF8.GetBytes(text));

    public static CelBindings Bindings()
    {
        var bindings = new CelBindings();
        foreach ((string name, DocumentNode value) in ((DocumentObject)Json(Values)).Members)
        {
            bindings.Set(name, CelDocument.Wrap(value));
        }

        return bindings;
    }

    public static CelProgram Compile(string source, CelEnvironment? environment = null)
    {
        CelCompilation compilation = (environment ?? Environment).Compile(source);
        return compilation.Program ?? throw new AssertionException(compilation.Error);
    }

    public static CelResult Evaluate(string source) =>
        Compile(source).Evaluate(Bindings(), new CelBudget(CelBudget.ForRules));

    /// <summary>A text that tells values of different types apart.</summary>
    public static string Show(CelValue value) => value switch
    {
        CelError => $"error:{value}",
        CelDouble { Value: not double.NaN } => $"d{value}",
        CelUint => $"{value}u",
        CelString => $"'{value}'",
        CelBytes bytes => $"b{Convert.ToHexString(bytes.Value)}",
        CelDuration duration => $"dur{duration.Nanoseconds}",
        CelTypeValue => $"type {value}",
        CelOptional optional => optional.Value is null ? "none" : $"some {Show(optional.Value)}",
        CelList list => $"[{string.Join(',', list.Items.Select(Show))}]",
        CelMap map =>
            "{" + string.Join(
                ',', map.Keys.Select(key => $"{Show(key)}:{Show(map.Find(key)!)}").Order(StringComparer.Ordinal)) + "}",
        _ => value.Type.Kind is CelKind.Object or CelKind.Opaque ? value.Type.Name : value.ToString()!,
    };
}
