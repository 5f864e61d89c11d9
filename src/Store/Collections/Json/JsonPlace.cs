using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>A value in the stored or the written JSON of an item.</summary>
internal readonly record struct JsonPlace(ItemChange Item, JsonElement Json, string Path)
{
    private const string RootPath = "$";

    public bool Exists => Item is not null;

    public bool IsRoot => Path == RootPath;

    /// <summary>The elements refer to the given bytes, so the document is left to the garbage collector.</summary>
    public static JsonPlace Root(ItemChange item, Bytes json)
    {
        var format = new JsonDocumentOptions { MaxDepth = item.Known.Contract.Options.MaxDepth };
        return json.IsEmpty ? default : new(item, JsonDocument.Parse(json.Memory, format).RootElement, RootPath);
    }

    /// <summary>The elements, entries or members that are read, and whose type can contain objects.</summary>
    /// <returns>With names that are equal for each spelling of a member.</returns>
    public IEnumerable<(string Name, JsonPlace Place, KnownMembers Known)> Below(KnownMembers declared)
    {
        if (Json.ValueKind == JsonValueKind.Array && declared.Elements is { Kind: not JsonTypeInfoKind.None } elements)
        {
            foreach ((int index, JsonElement element) in Json.EnumerateArray().Index())
            {
                yield return ("", new JsonPlace(Item, element, $"{Path}[{index}]"), elements);
            }
        }
        else if (Json.ValueKind == JsonValueKind.Object)
        {
            KnownMembers own = declared.Kind == JsonTypeInfoKind.Object ? declared.For(Json) : declared;
            foreach (JsonProperty member in Json.EnumerateObject())
            {
                int place = own.PlaceOf(member.Name);
                KnownMembers? known = own.Kind switch
                {
                    JsonTypeInfoKind.Object => place < 0 || own.IsComputed(place) ? null : own.At(place),

                    // A list is an object with the member $values when it has an $id or a $type.
                    JsonTypeInfoKind.Enumerable => own,
                    _ => own.Elements,
                };
                if (known is { Kind: not JsonTypeInfoKind.None })
                {
                    var below = new JsonPlace(Item, member.Value, $"{Path}.{member.Name}");
                    yield return (place < 0 ? member.Name : $"{place}", below, known);
                }
            }
        }
    }
}
