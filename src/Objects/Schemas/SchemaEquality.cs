using Keelson.Objects.Patches;

namespace Keelson.Objects.Schemas;

/// <summary>
/// Compares schemas whose parts are already interned, so that the parts can be compared by reference.
/// </summary>
internal sealed class SchemaEquality : IEqualityComparer<Schema>
{
    public static readonly SchemaEquality Instance = new();

    public bool Equals(Schema? x, Schema? y) => x is not null && y is not null
        && Scalars(x) == Scalars(y)
        && AreEqual(x.Default, y.Default)
        && x.ListKeys.SequenceEqual(y.ListKeys)
        && x.Properties.Count == y.Properties.Count
        && x.Properties.All(pair => y.Properties.GetValueOrDefault(pair.Key) == pair.Value)
        && AreEqual(x.Rules, y.Rules, static (left, right) => left.DeepEquals(right))
        && AreEqual(x.Limits, y.Limits);

    /// <summary>Covers every part, so that no schema can be written to make all of its parts collide.</summary>
    public int GetHashCode(Schema obj)
    {
        SchemaLimits limits = obj.Limits;
        IEnumerable<object> parts =
        [
            Scalars(obj), WithoutLists(limits),
            obj.Properties.Aggregate(0, static (all, pair) => all ^ (pair.Key, pair.Value).GetHashCode()),
            .. obj.ListKeys, .. limits.Required, .. limits.AllOf, .. limits.AnyOf, .. limits.OneOf,
            .. limits.Enum.Append(obj.Default).OfType<DocumentNode>().Select(GoText.Of),
            .. obj.Rules.Select(static rule => $"{rule.Rule}{rule.Message}{rule.MessageExpression}{rule.FieldPath}"),
        ];
        return parts.Aggregate(0, static (hash, part) => (hash, part).GetHashCode());
    }

    private static (SchemaType, string, Schema?, Schema?, bool?, ListType, (bool, bool, bool, bool)) Scalars(
        Schema schema) =>
        (schema.Type, schema.Format, schema.Values, schema.Items, schema.AllowsOthers, schema.ListType,
            (schema.IsNullable, schema.IsAtomic, schema.PreservesUnknown, schema.IsEmbedded));

    private static SchemaLimits WithoutLists(SchemaLimits limits) => ReferenceEquals(limits, SchemaLimits.None)
        ? limits
        : limits with { Required = [], Enum = [], AllOf = [], AnyOf = [], OneOf = [] };

    private static bool AreEqual(SchemaLimits left, SchemaLimits right) => ReferenceEquals(left, right)
        || (WithoutLists(left) == WithoutLists(right)
            && left.Required.SequenceEqual(right.Required)
            && AreEqual(left.Enum, right.Enum, AreEqual)
            && left.AllOf.SequenceEqual(right.AllOf)
            && left.AnyOf.SequenceEqual(right.AnyOf)
            && left.OneOf.SequenceEqual(right.OneOf));

    private static bool AreEqual(DocumentNode? left, DocumentNode? right) =>
        left is null || right is null ? left == right : left.DeepEquals(right);

    private static bool AreEqual<T>(IReadOnlyList<T> left, IReadOnlyList<T> right, Func<T, T, bool> equal) =>
        left.Count == right.Count && left.Zip(right, equal).All(static isEqual => isEqual);
}
