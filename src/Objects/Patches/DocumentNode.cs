using System.Text.Json;
using Keelson.Objects.Json;

namespace Keelson.Objects.Patches;

/// <summary>
/// A mutable JSON value for patches. The runtime's JsonNode is no alternative: a node knows its parent, so moving it
/// requires a copy, and duplicate names throw at a later access.
/// </summary>
internal abstract class DocumentNode
{
    public bool IsNull => ReferenceEquals(this, DocumentScalar.Null);

    /// <param name="json">A single value.</param>
    /// <param name="problems">Receives duplicate names, of which the last counts; may be null.</param>
    /// <exception cref="ObjectFormatException">The text is not valid JSON.</exception>
    public static DocumentNode Parse(ReadOnlySpan<byte> json, ICollection<FieldProblem>? problems = null)
    {
        try
        {
            var reader = new Utf8JsonReader(json, JsonObjectReader.Options);
            reader.Read();
            DocumentNode value = Read(ref reader, problems);
            reader.Read();
            return value;
        }
        catch (JsonException exception)
        {
            throw new ObjectFormatException(exception.Message);
        }
        catch (InvalidOperationException)
        {
            throw ObjectFormatException.OfInvalidText();
        }
    }

    /// <exception cref="PatchException">The result of patches is nested too deeply.</exception>
    public void WriteTo(JsonWriter json) => WriteTo(json, depth: 1);

    /// <summary>A deep copy.</summary>
    /// <param name="depth">Depth of the value in the copied document; too deep ones are refused.</param>
    /// <param name="size">Increased by about the size of the copy in JSON.</param>
    public abstract DocumentNode Clone(int depth, ref long size);

    /// <summary>Deep equality. The order of names does not matter; numbers are compared as text.</summary>
    public abstract bool DeepEquals(DocumentNode other);

    protected internal abstract void WriteTo(JsonWriter json, int depth);

    protected static void CheckDepth(int depth)
    {
        if (depth > JsonObjectReader.DepthMax)
        {
            throw new PatchException(
                PatchError.Inapplicable,
                    $"the patched object is nested deeper than {JsonObjectReader.DepthMax} levels");
        }
    }

    private static DocumentNode Read(ref Utf8JsonReader reader, ICollection<FieldProblem>? problems) =>
        reader.TokenType switch
        {
            JsonTokenType.StartObject => ReadObject(ref reader, problems),
            JsonTokenType.StartArray => ReadList(ref reader, problems),
            JsonTokenType.String => new DocumentScalar(ScalarKind.Text, StringCache.Of(reader)),
            JsonTokenType.Number => new DocumentScalar(
                ScalarKind.Number, System.Text.Encoding.ASCII.GetString(reader.ValueSpan)),
            JsonTokenType.True => DocumentScalar.True,
            JsonTokenType.False => DocumentScalar.False,
            _ => DocumentScalar.Null,
        };

    private static DocumentObject ReadObject(ref Utf8JsonReader reader, ICollection<FieldProblem>? problems)
    {
        var value = new DocumentObject();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            long offset = reader.TokenStartIndex;
            string name = StringCache.Of(reader);
            reader.Read();
            DocumentNode member = Read(ref reader, problems);
            if (!value.Members.TryAdd(name, member))
            {
                problems?.Add(new FieldProblem(IsDuplicate: true, offset));
                value.Members[name] = member;
            }
        }

        return value;
    }

    private static DocumentList ReadList(ref Utf8JsonReader reader, ICollection<FieldProblem>? problems)
    {
        var value = new DocumentList();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            value.Elements.Add(Read(ref reader, problems));
        }

        return value;
    }
}
