using System.Text.Json.Nodes;
using Keelson.Objects.Tables;

namespace Keelson.Objects.Tests;

/// <summary>A document with a distinct value in every field of its kind.</summary>
internal sealed class FilledDocument
{
    /// <summary>Schemas are recursive, so each type is filled only once on a path.</summary>
    private readonly Stack<TypeTable> _above = new();

    private int _values;

    public static JsonObject Of(KindDescription kind)
    {
        JsonObject document = new() { ["kind"] = kind.Name, ["apiVersion"] = kind.ApiVersion };
        new FilledDocument().Fill(document, kind.Table);
        return document;
    }

    private JsonObject Fill(JsonObject target, TypeTable table)
    {
        if (_above.Count > 0 && Scheme.Kinds.FirstOrDefault(kind => kind.Table == table) is { } kind
            && table.Fields.Any(field => field.Object == MetaV1.ObjectMeta.Table))
        {
            // Nested kinds also have apiVersion and kind.
            target["kind"] = kind.Name;
            target["apiVersion"] = kind.ApiVersion;
        }

        _above.Push(table);
        foreach (FieldRow field in table.Fields)
        {
            if (field.Object is null || !_above.Contains(field.Object))
            {
                target[field.Name] = ValueOf(field);
            }
        }

        _above.Pop();
        return target;
    }

    private JsonNode ValueOf(FieldRow field) => field.Shape switch
    {
        FieldShape.List => new JsonArray(ElementOf(field), ElementOf(field)),
        FieldShape.Map => new JsonObject { ["a"] = ElementOf(field), ["b"] = ElementOf(field) },
        _ => ElementOf(field),
    };

    private JsonNode ElementOf(FieldRow field)
    {
        int number = ++_values;
        return field.Type switch
        {
            FieldType.Object => Fill([], field.Object!),
            FieldType.Text => $"text{number}",
            FieldType.Bool => true,
            FieldType.Int32 or FieldType.Int64 => number,
            FieldType.Double => number + 0.5,
            FieldType.Bytes => Convert.ToBase64String([1, 2, 3]),
            FieldType.Time => "2026-01-02T03:04:05Z",
            FieldType.MicroTime => "2026-01-02T03:04:05.000006Z",
            FieldType.Quantity => $"{number}1m",
            FieldType.IntOrString => number % 2 == 0 ? number : $"{number}%",
            FieldType.Strings => new JsonArray("a", "b"),
            // Hand-written types appear as arbitrary JSON; all of them are schemas, but for a duration.
            FieldType.Json when field.Name == "window" => $"{number}s",
            FieldType.Json => new JsonObject { ["type"] = "string" },
            _ => throw new InvalidOperationException($"no value for {field}"),
        };
    }
}
