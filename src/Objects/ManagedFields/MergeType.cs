using System.Text.Json;
using Keelson.Objects.Json;
using Keelson.Objects.Schemas;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// How ownership of a value in an object is split (kube-openapi, pkg/schemaconv/openapi.go). Where no schema says
/// anything, objects are granular and lists are atomic.
/// </summary>
internal readonly record struct MergeType
{
    /// <summary>
    /// Deeper values are atomic: managedFields repeat the nesting below their own, and must stay readable.
    /// </summary>
    private const int DepthMax = JsonObjectReader.DepthMax / 2;

    private static readonly Schema Text = new() { Type = SchemaType.String };

    /// <summary>Null where nothing is known.</summary>
    public Schema? Schema { get; private init; }

    public bool IsAtomicObject => Depth >= DepthMax || (Depth > 0 && Schema is { IsAtomic: true });

    public bool IsAtomicList => Depth >= DepthMax || Schema?.ListType is not (ListType.Map or ListType.Set);

    /// <summary>Fields that are not declared may exist.</summary>
    public bool IsOpen => Schema is null || (Schema.AllowsOthers ?? (PreservesUnknown || Schema.Properties.Count == 0));

    public MergeType Item => Below(Schema?.Items);

    private int Depth { get; init; }

    /// <summary>Set by this schema or by an ancestor.</summary>
    private bool PreservesUnknown { get; init; }

    /// <summary>The type of a whole object.</summary>
    public static MergeType Of(Schema root) => new() { Schema = root, PreservesUnknown = root.PreservesUnknown };

    public bool Declares(string name) => IsImplicit(name) || Schema?.Properties.ContainsKey(name) == true;

    public MergeType Member(string name) => !IsImplicit(name) ? Below(Schema?.Member(name))
        : new MergeType { Schema = name == "metadata" ? TableSchemas.Metadata : Text, Depth = Depth + 1 };

    /// <summary>Whether the fields or items of a value have managers of their own.</summary>
    public bool IsGranular(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => !IsAtomicObject,
        JsonValueKind.Array => !IsAtomicList,
        _ => false,
    };

    /// <summary>The fields or items of a value, in its order; none unless it is granular.</summary>
    public List<ValuePart> Split(JsonElement value)
    {
        if (!IsGranular(value))
        {
            return [];
        }

        bool isList = value.ValueKind == JsonValueKind.Array;
        var parts = new List<ValuePart>(isList ? value.GetArrayLength() : value.GetPropertyCount());
        if (isList)
        {
            foreach (JsonElement item in value.EnumerateArray())
            {
                parts.Add(new ValuePart(PathSteps.OfItem(item, Schema!), Name: null, item, Item));
            }

            return parts;
        }

        foreach (JsonProperty field in value.EnumerateObject())
        {
            string name = field.Name;
            parts.Add(new ValuePart(PathSteps.OfField(name), name, field.Value, Member(name)));
        }

        return parts;
    }

    /// <summary>A value's parts in the order of their steps; items with equal keys become one part.</summary>
    public List<ValuePart> SplitSorted(JsonElement value)
    {
        List<ValuePart> parts = Split(value);
        parts.Sort(static (left, right) => string.CompareOrdinal(left.Step, right.Step));
        for (int index = 1; index < parts.Count; index++)
        {
            if (parts[index].Step == parts[index - 1].Step)
            {
                return
                [
                    .. Split(value).GroupBy(static part => part.Step)
                        .Select(static same => same.Count() == 1
                            ? same.First()
                            : same.First() with { Duplicates = [.. same.Select(static part => part.Value)] })
                        .OrderBy(static part => part.Step, StringComparer.Ordinal),
                ];
            }
        }

        return parts;
    }

    private bool IsImplicit(string name) => (Depth == 0 || Schema is { IsEmbedded: true }) && Schema.IsImplicit(name);

    private MergeType Below(Schema? schema) => new()
    {
        Schema = schema,
        Depth = Depth + 1,
        PreservesUnknown = PreservesUnknown || schema is { PreservesUnknown: true },
    };
}
