using System.Collections.Concurrent;
using Keelson.Objects.Codecs;
using Keelson.Objects.Tables;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// What <see cref="TypedDiff"/> knows of the values at one place in a built-in kind. Its parts are made on demand.
/// </summary>
/// <param name="row">The field that has the values, or their list or map.</param>
/// <param name="depth">0 for the whole object.</param>
internal sealed class ValueLayout(FieldRow row, FieldShape shape, MergeType type, int depth)
{
    private static readonly ConcurrentDictionary<KindDescription, ValueLayout> Kinds = new();

    /// <summary>The index of the field, in the table of its type.</summary>
    public int Index { get; private init; }

    public string Name => row.Name;

    public string Step { get; } = PathSteps.OfField(row.Name);

    public FieldShape Shape => shape;

    public FieldType FieldType => row.Type;

    public MergeType Type => type;

    /// <summary>The value's fields or items have managers of their own.</summary>
    public bool IsGranular { get; } = shape == FieldShape.List
        ? !type.IsAtomicList
        : !type.IsAtomicObject && (shape == FieldShape.Map || row.Type == FieldType.Object);

    /// <summary>The layout of the items of a list, or the values of a map.</summary>
    public ValueLayout Item =>
        field ??= new(row, FieldShape.Single, shape == FieldShape.List ? type.Item : type.Member(""), depth + 1);

    /// <summary>
    /// The fields of an object, in the order of their steps. The whole object's managedFields are left out.
    /// </summary>
    public ValueLayout[] Fields => field ??=
    [
        .. row.Object!.Fields
            .Select((part, at) => new ValueLayout(part, part.Shape, type.Member(part.Name), depth + 1) { Index = at })
            .Where(part => (depth, Name, part.Name) is not (1, "metadata", "managedFields"))
            .OrderBy(static part => part.Step, StringComparer.Ordinal),
    ];

    /// <summary>The fields that tell the items of a list apart, sorted; none for a set.</summary>
    public ValueLayout[] Keys =>
        field ??= row.ListKeys.Count == 0 ? [] : [.. Item.Fields.Where(part => row.ListKeys.Contains(part.Name))];

    public static ValueLayout Of(KindDescription kind) => Kinds.GetOrAdd(
        kind, static kind => new(new FieldRow("", () => kind.Table), FieldShape.Single, MergeType.Of(kind.Schema), 0));

    /// <summary>What JSON keeps of a time at this place.</summary>
    public DateTimeOffset? TimeOf(object value) => FieldType == FieldType.Time
        ? TimeCodec.Normalize(value as DateTimeOffset?)
        : MicroTimeCodec.Normalize(value as DateTimeOffset?);
}
