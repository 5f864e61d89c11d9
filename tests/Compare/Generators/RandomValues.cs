using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Objects.Tables;

namespace Keelson.Compare.Generators;

/// <summary>
/// Makes values of a shape, and small changes to them. Most are plausible; some are just beyond a limit.
/// </summary>
internal sealed class RandomValues(Random random)
{
    private const int DepthMax = 4;

    public JsonNode? Make(ValueShape shape, int depth = 0)
    {
        if (shape.Known.Count > 0 && random.Percent(shape.Type == FieldType.Object ? 50 : 75))
        {
            return random.Pick(shape.Known).DeepClone();
        }

        if (shape.Item is null)
        {
            return shape.Type == FieldType.Object ? MakeObject(shape, depth) : MakeScalar(shape.Type);
        }

        JsonNode collection = shape.Form == FieldShape.List ? new JsonArray() : new JsonObject();
        for (int count = random.Pick(0, 1, 1, 1, 1, 2, 2); count > 0; count--)
        {
            Add(collection, shape.Item, depth);
        }

        return collection;
    }

    /// <summary>A copy with a few changes.</summary>
    /// <param name="focus">The top-level field that gets most of them, if the shape has it.</param>
    public JsonObject Change(JsonObject original, ValueShape shape, string focus = "spec")
    {
        JsonObject value = original.DeepClone().AsObject();
        for (int count = random.Pick(1, 1, 1, 2, 3); count > 0; count--)
        {
            var parts = shape.Fields.TryGetValue(focus, out ValueShape? inner) && random.Percent(80)
                ? inner.Walk(value[focus] ??= new JsonObject())
                : shape.Walk(value);
            // Types with many fields are chosen more often.
            List<(JsonNode Node, ValueShape Shape)> places =
            [
                .. parts.Where(static part => part.Node is not JsonValue)
                    .SelectMany(static part => Enumerable.Repeat(part, 1 + (part.Shape.Fields.Count / 6))),
            ];
            (JsonNode node, ValueShape place) = places.Count > 0 ? random.Pick(places) : (value, shape);
            ChangeAt(node, place);
        }

        return AvoidedInputs.Remove(value, shape);
    }

    private void ChangeAt(JsonNode node, ValueShape shape)
    {
        JsonNode[] children = [.. node.Children()];
        if (children.Length > 0 && random.Percent(20))
        {
            random.Pick(children).Detach();
        }
        else if (node is JsonArray list && children.Length > 0 && random.Percent(30))
        {
            JsonNode moved = random.Pick(children);
            list.Insert(0, moved.DeepClone());
            (random.Percent(50) ? moved : null).Detach();
        }
        else if (shape.Item is not null)
        {
            Add(node, shape.Item, 0);
        }
        else if (node is JsonObject && (shape.Fields.Count == 0 || random.Percent(2)))
        {
            node["unknown"] = random.PickJson(ScalarValues.Anything);
        }
        else if (node is JsonObject)
        {
            (string name, ValueShape field) = shape.Fields.ElementAt(random.Next(shape.Fields.Count));
            node[name] = random.Percent(3) ? null
                : random.Percent(1) ? random.PickJson(ScalarValues.Anything)
                : Make(field);
        }
    }

    private void Add(JsonNode collection, ValueShape item, int depth)
    {
        JsonNode? value = Make(item, depth);
        if (collection is JsonArray list)
        {
            list.Insert(random.Next(list.Count + 1), value);
            return;
        }

        collection[item.Type == FieldType.Quantity && random.Percent(90)
            ? random.Pick("cpu", "cpu", "memory", "storage", "pods", "hugepages-2Mi", "example.com/a")
            : MakeText()] = value;
    }

    private JsonObject MakeObject(ValueShape shape, int depth)
    {
        var value = new JsonObject();
        foreach ((string name, ValueShape field) in shape.Fields)
        {
            int optional = depth < DepthMax ? Math.Min(60, 180 / shape.Fields.Count) : 0;
            if (random.Percent(field.IsRequired ? 95 : optional))
            {
                value[name] = Make(field, depth + 1);
            }
        }

        return value;
    }

    private string MakeText() =>
        random.Percent(75) ? random.Pick("a", "b", "web") : random.Pick(ScalarValues.OddTexts);

    private JsonNode MakeScalar(FieldType type) =>
        type == FieldType.Text ? MakeText() : random.Pick<JsonNode>([.. ScalarValues.Of(type)]);
}
