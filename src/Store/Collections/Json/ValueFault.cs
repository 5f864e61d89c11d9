using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>Why a value would not come back whole, where in the value, and what the programmer can do.</summary>
/// <param name="Found">What is wrong at the path.</param>
/// <param name="Remedy">What to change.</param>
/// <param name="Path">From the value to the member, such as <c>.Lines[2].Price</c>.</param>
internal sealed record ValueFault(string Found, string Remedy, string Path = "")
{
    private const string OrConvert = "or give the type a JsonConverter";

    public static ValueFault Cycle => new(
        "refers to an object that contains it",
        "mark the reference back with [JsonIgnore], or pass options with ReferenceHandler.Preserve");

    public static ValueFault LoneSurrogate => new(
        "has half of a surrogate pair in a text", "cut text between characters (StringInfo finds them)");

    public static ValueFault Comparer => new(
        "would come back with another comparer",
        "use the default comparer, or make it a get-only property whose initializer passes the comparer");

    public static ValueFault Keys => new(
        "would come back with other keys",
        "use strings, numbers or enums as keys, and options without a DictionaryKeyPolicy");

    public static ValueFault Reversed => new("is a stack, which would come back reversed", "store a List<T> instead");

    public static ValueFault Count => new(
        "would come back with another number of elements",
        "give it a setter, and do not let JsonObjectCreationHandling.Populate add to initial elements");

    public static ValueFault Changed => new(
        "would come back with another value", "let its setter and the constructor take the value unchanged");

    public static ValueFault NotRead => new(
        "is written but cannot be read back",
        "give it a setter, which may be private, and a type that JSON can create; mark it with [JsonIgnore] if it "
        + $"need not be stored; {OrConvert}");

    /// <summary>Whether the difference is only in a value, which the member that holds it can explain better.</summary>
    public bool IsUnexplained => this == Changed || this == Count;

    public static ValueFault Hidden(Type owner) => new(
        $"holds state of {NameOf(owner)} that no stored member restores",
        "mark it with [JsonInclude] (a generated context needs it to be internal), or with [JsonIgnore] if it is a "
        + $"cache or need not be stored; {OrConvert}");

    public static ValueFault Undescribed(Type type) => new(
        $"has private fields of {NameOf(type)} that this native program does not describe",
        "add <IlcTrimMetadata>false</IlcTrimMetadata> to the project so that they can be checked, " + OrConvert);

    public static ValueFault Opaque(Type type) => new(
        $"has the type {NameOf(type)}, whose state JSON does not restore",
        $"store a text or a number instead, {OrConvert}");

    public static ValueFault OtherType(Type actual, Type declared)
    {
        string remedy = declared == typeof(object) ? "declare it with its real type, or as JsonElement"
            : actual.IsAssignableTo(typeof(System.Collections.IEnumerable))
                ? "declare it with its real type, or copy the elements to a List<T>"
                : $"add [JsonDerivedType(typeof({NameOf(actual)}), \"{NameOf(actual)}\")] to {NameOf(declared)}";
        return new($"is declared as {NameOf(declared)}, and would not come back as {NameOf(actual)}", remedy);
    }

    /// <summary>Explains why a part of a value could not be written or read, when all its own parts could.</summary>
    public static ValueFault Failed(object? part, JsonTypeInfo contract, Exception failure)
    {
        if (part is double or float or Half)
        {
            return new(
                "is NaN or infinite",
                "store null instead, or mark it with "
                + "[JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]");
        }

        if (part is not null && contract.Kind == JsonTypeInfoKind.Object && part.GetType() != contract.Type)
        {
            return OtherType(part.GetType(), contract.Type);
        }

        string remedy = contract.Kind switch
        {
            JsonTypeInfoKind.Object when failure is not JsonException =>
                "give it a parameterless constructor, or one whose parameters match its members, marked with "
                + "[JsonConstructor] (a generated context needs it to be public or internal)",
            JsonTypeInfoKind.Enumerable => "declare it as a List<T> or an array",
            JsonTypeInfoKind.Dictionary => "declare it as a Dictionary with strings, numbers or enums as keys",
            _ => "mark it with [JsonIgnore] if it need not be stored",
        };
        return new($"fails as JSON of {NameOf(contract.Type)} ({failure.Message})", $"{remedy}, {OrConvert}");
    }

    public ValueFault In(string step) => this with { Path = step + Path };

    public string Describe(Type root) =>
        $"expected a value that comes back as it was put, found that {NameOf(root)}{Path} {Found}: {Remedy}";

    private static string NameOf(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>"
        : type.Name;
}
