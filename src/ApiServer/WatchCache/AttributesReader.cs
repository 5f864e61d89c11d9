using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.Json;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// Extracts labels and selectable fields from a stored object without decoding the rest. Not thread-safe.
/// </summary>
/// <param name="selection">Null for the attributes that all requests share.</param>
internal sealed class AttributesReader(KindDescription kind, SelectionPredicate? selection = null)
{
    private readonly SelectableField[] _fields =
        kind.Custom is null || selection is { HasCustomFields: true } ? kind.SelectableFields : [];

    private readonly TextPool _texts = new();
    private readonly List<string> _pairs = [];

    public SelectorAttributes Read(string key, in StoredObject value)
    {
        try
        {
            return Parse(key, value);
        }
        catch (Exception exception) when (
            exception is ObjectFormatException or JsonException or InvalidOperationException)
        {
            return new SelectorAttributes(key, value.Revision, LabelSet.Empty, Complete(new string?[_fields.Length]))
            {
                IsUnreadable = true,
            };
        }
    }

    private SelectorAttributes Parse(string key, in StoredObject value)
    {
        ReadOnlySpan<byte> json = value.Value.Span;
        if (ObjectProtobuf.IsProtobuf(json)
            || (selection is { HasCustomFields: true } && !value.Kind.Codec.IsOwn(json)))
        {
            // Field paths are those of the stored kind, also for kinds that are views of it.
            ServedKind stored = value.Kind.ViewOf("")?.Stored ?? value.Kind;
            json = StorageCodec.Encode((value with { Kind = stored }).Decode()).Span;
        }

        LabelSet labels = LabelSet.Empty;
        var found = new string?[_fields.Length];
        var reader = new Utf8JsonReader(json, JsonObjectReader.Options);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
        {
            throw new ObjectFormatException("expected a JSON object");
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("metadata"u8))
            {
                reader.Read();
                labels = ReadLabels(ref reader, ref json);
            }
            else
            {
                ReadFields(ref reader, ref json, found, depth: 0, candidates: ulong.MaxValue);
            }
        }

        return new SelectorAttributes(key, value.Revision, labels, Complete(found)) { Bytes = json.Length };
    }

    private string[] Complete(string?[] found)
    {
        if (found.Length == 0)
        {
            return [];
        }

        for (int index = 0; index < found.Length; index++)
        {
            found[index] ??= _fields[index].Absent;
        }

        return found!;
    }

    private LabelSet ReadLabels(scoped ref Utf8JsonReader reader, scoped ref ReadOnlySpan<byte> json)
    {
        LabelSet labels = LabelSet.Empty;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            bool areLabels = reader.ValueTextEquals("labels"u8);
            reader.Read();
            if (!areLabels || reader.TokenType == JsonTokenType.Null)
            {
                JsonExtent.Skip(ref reader, ref json);
                continue;
            }

            if (reader.TokenType != JsonTokenType.StartObject)
            {
                throw new ObjectFormatException("metadata.labels must be an object");
            }

            _pairs.Clear();
            while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
            {
                _pairs.Add(_texts.Intern(reader.GetString() ?? ""));
            }

            labels = _texts.Intern(new LabelSet([.. _pairs]));
        }

        return labels;
    }

    /// <summary>
    /// Called at a property name. Reads the value if the path of a selectable field leads here, and skips it otherwise.
    /// </summary>
    /// <param name="reader">At the property name.</param>
    /// <param name="found">Receives the fields' values.</param>
    /// <param name="depth">Length of the path so far.</param>
    /// <param name="candidates">A bit for each field whose path begins with the path so far.</param>
    private void ReadFields(
        scoped ref Utf8JsonReader reader, scoped ref ReadOnlySpan<byte> json,
        string?[] found, int depth, ulong candidates)
    {
        ulong matching = 0;
        for (int index = 0; index < _fields.Length; index++)
        {
            bool isOnPath = (candidates & (1UL << index)) != 0 && LeadsTo(reader, _fields[index], depth);
            matching |= isOnPath ? 1UL << index : 0;
        }

        reader.Read();
        if (matching == 0 || reader.TokenType == JsonTokenType.StartArray)
        {
            JsonExtent.Skip(ref reader, ref json);
        }
        else if (reader.TokenType != JsonTokenType.StartObject)
        {
            Take(ref reader, found, depth, matching);
        }
        else
        {
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                ReadFields(ref reader, ref json, found, depth + 1, matching);
            }
        }
    }

    private static bool LeadsTo(in Utf8JsonReader reader, SelectableField field, int depth)
    {
        foreach (string[] path in field.Segments)
        {
            if (path.Length > depth && reader.ValueTextEquals(path[depth]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Of a field with several paths the first value counts; the others are used when it is empty.</summary>
    private void Take(ref Utf8JsonReader reader, string?[] found, int depth, ulong matching)
    {
        string text = reader.TokenType switch
        {
            JsonTokenType.True => "true",
            JsonTokenType.False => "false",
            JsonTokenType.Null => "",
            JsonTokenType.String => _texts.Intern(reader.GetString()!),
            _ => Encoding.ASCII.GetString(reader.ValueSpan),
        };
        for (int index = 0; index < found.Length; index++)
        {
            string[][] paths = _fields[index].Segments;
            bool isFirst = paths[0].Length == depth + 1;
            bool isHere = (matching & (1UL << index)) != 0 && (isFirst || paths[^1].Length == depth + 1);
            if (isHere && text.Length > 0 && (isFirst || string.IsNullOrEmpty(found[index])))
            {
                found[index] = text;
            }
        }
    }
}
