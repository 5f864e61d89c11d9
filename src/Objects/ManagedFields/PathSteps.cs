using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;
using Keelson.Objects.Tables;

namespace Keelson.Objects.ManagedFields;

/// <summary>
/// The steps of a path, as FieldsV1 writes them: "f:" and a field's name, "k:" and the keys of a list's item, "v:" and
/// a value in a set, "i:" and an index (structured-merge-diff, fieldpath/serialize-pe.go). Equal steps have equal
/// texts.
/// </summary>
internal static class PathSteps
{
    /// <summary>Go's JSON escapes these too.</summary>
    private static readonly SearchValues<char> Markup = SearchValues.Create("<>&\u2028\u2029");

    private static readonly SearchValues<char> Plain =
        SearchValues.Create("-./0123456789:ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz");

    public static string OfField(string name) => "f:" + name;

    /// <summary>The field's name; null for the step to an item.</summary>
    public static string? NameOf(string step) => step[0] == 'f' ? step[2..] : null;

    /// <summary>The step to an item of a set, or of a list with keys; keys that have no value are left out.</summary>
    public static string OfItem(JsonElement item, Schema list)
    {
        if (list.ListType != ListType.Map)
        {
            return Write("v:", NodeOf(item));
        }

        var keys = new DocumentObject();
        foreach (string name in list.ListKeys)
        {
            DocumentNode? key = item.ValueKind == JsonValueKind.Object && item.TryGetProperty(name, out JsonElement own)
                ? NodeOf(own)
                : list.Items?.Member(name)?.Default;
            if (key is not null)
            {
                keys.Members[name] = key;
            }
        }

        return Write("k:", keys);
    }

    /// <summary>The step for an item of a generated class. Its keys are strings or integers.</summary>
    public static string OfItem(object item, ValueLayout list)
    {
        var json = new JsonWriter(new PooledBuffer());
        if (list.Keys.Length == 0)
        {
            json.Raw("v:"u8);
            WriteKey(json, item);
            return Finish(json.Output);
        }

        json.Raw("k:{"u8);
        foreach (ValueLayout key in list.Keys)
        {
            if ((((IFieldValues)item).ValueAt(key.Index) ?? key.Type.Schema!.Default) is { } value)
            {
                json.Property(key.Name);
                WriteKey(json, value);
            }
        }

        json.EndObject();
        return Finish(json.Output);
    }

    /// <summary>Normalizes a step that another program wrote; null for an unknown type of step.</summary>
    /// <exception cref="ObjectFormatException">The text is no step.</exception>
    public static string? Read(string step) => step switch
    {
        ['f', ':', ..] => step,
        _ when HasOnePlainKey(step) => step,
        ['v', ':', .. var value] => Write("v:", Parse(value)),
        ['k', ':', .. var keys] => Write(
            "k:", Parse(keys) as DocumentObject ?? throw new ObjectFormatException("expected an object after \"k:\"")),
        ['i', ':', .. var index] => long.TryParse(
            index, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
            ? string.Create(CultureInfo.InvariantCulture, $"i:{number}")
            : throw new ObjectFormatException("expected a whole number after \"i:\""),
        [_, ':', ..] => null,
        _ => throw new ObjectFormatException("expected a name that begins with \"f:\", \"k:\", \"v:\" or \"i:\""),
    };

    /// <summary>For people: <c>.name</c>, <c>[name="web"]</c>, <c>[="web"]</c> or <c>[3]</c>.</summary>
    public static string Describe(string step) => step[0] switch
    {
        'f' => $".{step[2..]}",
        'v' => $"[={Describe(Parse(step[2..]))}]",
        'k' => $"[{string.Join(',', ((DocumentObject)Parse(step[2..])).Members.Select(Describe))}]",
        _ => $"[{step[2..]}]",
    };

    private static string Describe(KeyValuePair<string, DocumentNode> key) => $"{key.Key}={Describe(key.Value)}";

    /// <summary>structured-merge-diff, value/value.go: ToString.</summary>
    private static string Describe(DocumentNode value) => value switch
    {
        DocumentScalar { Kind: ScalarKind.Text } text => GoStrings.Quote(text.Text),
        DocumentObject whole => string.Concat(whole.Members.Select(Describe)),
        DocumentList list => $"[{string.Join(',', list.Elements.Select(Describe))}]",
        _ => Documents.TextOf(value),
    };

    private static DocumentNode Parse(string json) => DocumentNode.Parse(Encoding.UTF8.GetBytes(json));

    private static DocumentNode NodeOf(JsonElement value) => value.ValueKind == JsonValueKind.String
        ? new DocumentScalar(ScalarKind.Text, value.GetString()!)
        : DocumentNode.Parse(JsonMarshal.GetRawUtf8Value(value));

    /// <summary>Most steps to items are like <c>k:{"name":"web"}</c>, which is normalized already.</summary>
    private static bool HasOnePlainKey(ReadOnlySpan<char> step) =>
        step is ['k', ':', '{', '"', .. var key, '"', '}']
        && key.IndexOfAnyExcept(Plain) is > 0 and var end
        && key[end..] is ['"', ':', '"', .. var value] && !value.ContainsAnyExcept(Plain);

    private static void WriteKey(JsonWriter json, object value)
    {
        switch (value)
        {
            case string text:
                json.Text(text);
                break;
            case int number:
                json.Number(number);
                break;
            default:
                (value == IFieldValues.Null ? DocumentScalar.Null : (DocumentNode)value).WriteTo(json);
                break;
        }
    }

    private static string Finish(PooledBuffer step)
    {
        string text = StringCache.Of(step.Written);
        step.Release();
        return Escape(text);
    }

    private static string Write(string prefix, DocumentNode value) => prefix + Escape(Documents.TextOf(value));

    private static string Escape(string text) => text.AsSpan().ContainsAny(Markup)
        ? string.Concat(text.Select(
            static character => Markup.Contains(character) ? $"\\u{(int)character:x4}" : $"{character}"))
        : text;
}
