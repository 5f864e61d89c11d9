using System.Collections;
using System.Text.Json;
using Keelson.Objects.Codecs;
using Keelson.Objects.Tables;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// Whether typed values have equal JSON. Unlike <see cref="ApiDocument.DeepEquals"/>, it tells 1Ki from 1024 and a
/// written empty list from null, and ignores the fractions of times that are not written.
/// </summary>
internal static class TypedEquality
{
    /// <summary>Takes values as <see cref="IFieldValues.ValueAt"/> returns them.</summary>
    public static bool AreEqual(object? left, object? right, ValueLayout layout) =>
        ReferenceEquals(left, right) || (left is not null && right is not null && layout.Shape switch
        {
            FieldShape.List => left is IList one && right is IList other && HaveEqualItems(one, other, layout.Item),
            FieldShape.Map =>
                left is IDictionary one && right is IDictionary other && HaveEqualEntries(one, other, layout.Item),
            _ => AreEqualValues(left, right, layout),
        });

    public static bool HaveEqualItems(IList left, IList right, ValueLayout item)
    {
        bool areEqual = left.Count == right.Count;
        for (int index = 0; areEqual && index < left.Count; index++)
        {
            areEqual = AreEqual(left[index] ?? IFieldValues.Null, right[index] ?? IFieldValues.Null, item);
        }

        return areEqual;
    }

    private static bool AreEqualValues(object left, object right, ValueLayout layout) =>
        (layout.FieldType, left, right) switch
        {
            (FieldType.Object, IFieldValues one, IFieldValues other) => HaveEqualFields(one, other, layout),
            (FieldType.Time or FieldType.MicroTime, _, _) => layout.TimeOf(left) == layout.TimeOf(right),
            (FieldType.Quantity, Quantity one, Quantity other) => HaveEqualText(one, other),
            (FieldType.Bytes, byte[] one, byte[] other) => BytesCodec.AreEqual(one, other),
            (FieldType.Strings, List<string> one, List<string> other) => StringsCodec.AreEqual(one, other),
            (FieldType.Json, RawJson one, RawJson other) =>
                one.Equals(other) || JsonValues.AreEqual(Parse(one), Parse(other)),
            _ => left.Equals(right),
        };

    private static bool HaveEqualFields(IFieldValues left, IFieldValues right, ValueLayout layout)
    {
        foreach (ValueLayout field in layout.Fields)
        {
            if (!AreEqual(left.ValueAt(field.Index), right.ValueAt(field.Index), field))
            {
                return false;
            }
        }

        return true;
    }

    private static bool HaveEqualEntries(IDictionary left, IDictionary right, ValueLayout item)
    {
        if ((left, right) is (Dictionary<string, Quantity> one, Dictionary<string, Quantity> other))
        {
            // Every container has maps of quantities, and they would be boxed.
            return MapCodec.AreEqual(one, other, HaveEqualText);
        }

        bool areEqual = left.Count == right.Count;
        for (IDictionaryEnumerator entry = left.GetEnumerator(); areEqual && entry.MoveNext();)
        {
            areEqual = right.Contains(entry.Key)
                && AreEqual(entry.Value ?? IFieldValues.Null, right[entry.Key] ?? IFieldValues.Null, item);
        }

        return areEqual;
    }

    private static bool HaveEqualText(Quantity left, Quantity right) =>
        left == right && (left.Format == right.Format || left.ToString() == right.ToString());

    private static JsonElement Parse(RawJson value) => JsonElement.Parse(value.Utf8.Span, JsonValues.Options);
}
