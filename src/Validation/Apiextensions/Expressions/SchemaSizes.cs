using System.Text;
using Keelson.Cel.Costs;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions.Expressions;

/// <summary>
/// How large values can be: as their schema says, or as many as fit into a request (apiserver,
/// pkg/cel/common/schemas.go). Scalars and objects count as 0 there, and so do the keys of maps.
/// </summary>
internal sealed class SchemaSizes
{
    private const long RequestBytesMax = 3 * 1024 * 1024;

    /// <summary>Without its quotes or brackets.</summary>
    private const long ContentBytesMax = RequestBytesMax - 2;

    private readonly Dictionary<SchemaView, long> _bytesMin = [];
    private readonly Dictionary<Schema, long> _longestEnumValue = [];

    /// <summary>How often a value can occur in a request.</summary>
    public long CountMax(SchemaView view) => RequestBytesMax / (BytesMin(view) + 1);

    /// <param name="self">The schema of the first step.</param>
    /// <param name="path">As the estimator of costs names a value.</param>
    public Estimate? At(SchemaView self, string[] path)
    {
        SchemaView? view = self;
        for (int index = 1; index < path.Length && view is { } above; index++)
        {
            if (path[index] == "@keys")
            {
                return !above.HasFields && index == path.Length - 1 ? default(Estimate) : null;
            }

            view = path[index] is "@items" or "@values" ? above.Element : above.Field(path[index]);
        }

        return view is { } found ? new Estimate(0, (ulong)Math.Max(SizeMax(found), 0)) : null;
    }

    private long SizeMax(SchemaView view)
    {
        SchemaLimits limits = view.Schema.Limits;

        // A code point has up to four bytes.
        long? textBytes = limits.MaxLength is { } length ? Math.Clamp(length, 0, long.MaxValue / 4) * 4 : null;
        return (view.Schema.Type, view.Schema.Format, view.Element) switch
        {
            (SchemaType.Array, _, { } item) => limits.MaxItems ?? ContentBytesMax / (BytesMin(item) + 1),
            (SchemaType.Object, _, { } value) => limits.MaxProperties ?? ContentBytesMax / (BytesMin(value) + 6),
            (SchemaType.String, "byte", _) => limits.MaxLength ?? ContentBytesMax,
            (SchemaType.String, "duration" or "date-time", _) => 32,
            (SchemaType.String, "date", _) => 12,
            (SchemaType.String, _, _) when limits.Enum.Count > 0 => textBytes ?? LongestEnumValue(view.Schema),
            (SchemaType.String or SchemaType.IntOrString, _, _) => textBytes ?? ContentBytesMax,
            _ => 0,
        };
    }

    private long LongestEnumValue(Schema schema) => _longestEnumValue.TryGetValue(schema, out long known)
        ? known
        : _longestEnumValue[schema] = schema.Limits.Enum.Max(
            static choice =>
                choice is DocumentScalar { Kind: ScalarKind.Text } text ? Encoding.UTF8.GetByteCount(text.Text) : 0);

    /// <summary>The length of the shortest JSON that is a valid value.</summary>
    private long BytesMin(SchemaView view) => (view.Schema.Type, view.Schema.Format) switch
    {
        (SchemaType.Object, _) when view.HasFields => _bytesMin.TryGetValue(view, out long known)
            ? known
            : _bytesMin[view] = 2 + view.Schema.Limits.Required.Distinct().Sum(name => BytesOfMember(view, name)),
        (SchemaType.String, "duration") => 3,
        (SchemaType.String, "date") => 12,
        (SchemaType.String, "date-time") => 21,
        (SchemaType.String or SchemaType.Array or SchemaType.Object, _) => 2,
        (SchemaType.Boolean, _) => 4,
        _ => 1,
    };

    private long BytesOfMember(SchemaView owner, string name) =>
        owner.Member(name) is { HasType: true, Schema.Default: null } member
        ? Encoding.UTF8.GetByteCount(name) + BytesMin(member) + 4
        : 0;
}
