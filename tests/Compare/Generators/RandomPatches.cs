using System.Text.Json.Nodes;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Generators;

/// <summary>Makes patches that lead from one object to another, or nearly so.</summary>
internal sealed class RandomPatches(Random random)
{
    /// <summary>A merge patch (RFC 7386); with a shape, a strategic one.</summary>
    public JsonNode? Merge(JsonNode? before, JsonNode? after, ValueShape? shape)
    {
        if (before is not JsonObject old || after is not JsonObject wanted)
        {
            return after?.DeepClone();
        }

        var patch = new JsonObject();
        foreach (string name in ChangedFields(old, wanted))
        {
            ValueShape? field = shape?.Fields.GetValueOrDefault(name);
            if (field?.PatchKey is not null && old[name] is JsonArray from && wanted[name] is JsonArray to)
            {
                MergeList(patch, from, to, field);
            }
            else
            {
                patch[name] = Merge(old[name], wanted[name], field);
            }
        }

        if (shape is not null && old.Parent is not null && random.Percent(6))
        {
            bool retains = random.Percent(50);
            patch[retains ? "$retainKeys" : "$patch"] = retains
                ? new JsonArray([.. wanted.Where(_ => random.Percent(90)).Select(static pair => (JsonNode)pair.Key)])
                : random.Pick("replace", "delete");
        }

        return patch;
    }

    /// <summary>A JSON patch (RFC 6902).</summary>
    public JsonArray Operations(JsonNode before, JsonNode after)
    {
        JsonArray patch = [.. Edits(before, after)];
        if (random.Percent(25))
        {
            // An alias means nothing in another field.
            List<JsonNode> nodes = before.Tree()[1..].FindAll(
                node => node is not JsonValue || (node.Parent != before && node.Parent != before["metadata"]));
            JsonNode target = random.Pick(nodes);
            JsonNode source = random.Pick(nodes.FindAll(node => node.Parent == target.Parent
                && node.GetValueKind() == target.GetValueKind()));
            JsonObject extra = Operation(random.Pick("test", "copy", "move", "remove"), target, source);
            extra["from"] = source.Pointer();
            patch.Add(extra);
        }

        return patch;
    }

    private static IEnumerable<string> ChangedFields(JsonObject before, JsonObject after) =>
        after.Concat(before).Select(static member => member.Key).Distinct()
            .Where(name => !JsonNode.DeepEquals(before[name], after[name]));

    private static IEnumerable<JsonNode> Edits(JsonNode? before, JsonNode? after) => (before, after) switch
    {
        _ when JsonNode.DeepEquals(before, after) => [],
        (JsonObject old, JsonObject wanted) =>
            ChangedFields(old, wanted).SelectMany(name => Edits(old[name], wanted[name])),
        (JsonArray old, JsonArray wanted) when Math.Abs(old.Count - wanted.Count) <= 1 => Enumerable
            .Range(0, Math.Max(old.Count, wanted.Count))
            .SelectMany(index => Edits(old.ElementAtOrDefault(index), wanted.ElementAtOrDefault(index))),
        _ => [Operation(before is null ? "add" : after is null ? "remove" : "replace", (before ?? after)!, after)],
    };

    private static JsonObject Operation(string name, JsonNode target, JsonNode? value) =>
        new() { ["op"] = name, ["path"] = target.Pointer(), ["value"] = value?.DeepClone() };

    private void MergeList(JsonObject patch, JsonArray before, JsonArray after, ValueShape shape)
    {
        (string name, string key) = (after.GetPropertyName(), shape.PatchKey!);
        JsonNode Identity(JsonNode item) =>
            key.Length == 0 ? item.DeepClone() : new JsonObject { [key] = item.At(key)?.DeepClone() };
        JsonNode? Match(JsonArray list, JsonNode item) =>
            list.Children().FirstOrDefault(other => JsonNode.DeepEquals(Identity(other), Identity(item)));

        JsonArray items = [];
        foreach (JsonNode item in after.Children().Where(item => !JsonNode.DeepEquals(item, Match(before, item))))
        {
            items.Add(Merge(Match(before, item), item, shape.Item));
            if (item.At(key) is { } id)
            {
                items[^1]![key] = id.DeepClone();
            }
        }

        foreach (JsonNode gone in before.Children().Where(item => Match(after, item) is null).Select(Identity))
        {
            (gone as JsonObject)?["$patch"] = "delete";
            (key.Length > 0 ? items : (patch[$"$deleteFromPrimitiveList/{name}"] ??= new JsonArray()))
                .AsArray().Add(gone);
        }

        patch[name] = items;
        if (random.Percent(50))
        {
            patch[$"$setElementOrder/{name}"] = new JsonArray([.. after.Children().Select(Identity)]);
        }
    }
}
