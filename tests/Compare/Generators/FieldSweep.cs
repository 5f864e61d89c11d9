using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Objects.Tables;
using FieldShapes = System.Collections.Generic.Dictionary<string, Keelson.Compare.Generators.ValueShape>;

namespace Keelson.Compare.Generators;

/// <summary>
/// Gives every field of the built-in kinds a fixed list of values, one change at a time. Random cases rarely reach a
/// field deep in an object that is otherwise valid.
/// </summary>
internal sealed class FieldSweep
{
    private const int WordsMax = 8;

    private readonly ComparedKind[] _kinds;

    /// <summary>The types that a valid example has.</summary>
    private readonly HashSet<FieldShapes> _common;

    /// <summary>Each other type is swept in an example that is made up, and in an invalid one.</summary>
    private readonly HashSet<FieldShapes> _madeUp = [];

    /// <summary>A field is swept in an example that has it, and in one that does not.</summary>
    private readonly HashSet<(object Owner, string Name, bool IsSet, bool IsInvalid)> _swept = [];

    /// <param name="resources">Plurals; none for all.</param>
    public FieldSweep(params IReadOnlyList<string> resources)
    {
        IReadOnlyList<ComparedKind> all = new DescribedKinds().All;
        if (resources.Except(all.Select(static kind => kind.Plural)).FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException($"expected a built-in resource such as pods; found {unknown}");
        }

        // A type that several kinds share is swept in the first, and pods have more rules than their templates.
        _kinds =
        [
            .. all.Where(kind => resources.Count == 0 || resources.Contains(kind.Plural))
                .OrderBy(static kind => kind.Plural != "pods"),
        ];
        _common =
        [
            .. _kinds.SelectMany(static kind => kind.ValidExamples.SelectMany(kind.Shape.Walk))
                .Select(static part => part.Shape.Fields),
        ];
    }

    public IEnumerable<SweptSteps> Make()
    {
        foreach (ComparedKind kind in _kinds)
        {
            Queue<JsonObject> examples = new(kind.ValidExamples.Union(kind.Examples));
            while (examples.TryDequeue(out JsonObject? example))
            {
                FieldEdit[] edits = [.. FindEdits(kind, example, examples).Where(edit => !IsAvoided(edit))];
                if (edits.Length > 0)
                {
                    yield return new SweptSteps(kind, example, edits);
                }

                bool IsAvoided(FieldEdit edit) => edit.ApplyTo(example) is var changed
                    && changed.Text() != AvoidedInputs.Remove(changed, kind.Shape).Text();
            }
        }
    }

    private static IEnumerable<JsonNode> ValuesOf(ValueShape shape, JsonNode? current)
    {
        if (shape.Item is not { } item)
        {
            return shape.Type == FieldType.Object
                ? [new JsonObject(), Smallest(shape)]
                : shape.Known.Take(WordsMax).Concat(ScalarValues.Of(shape.Type));
        }

        JsonNode first = current.Children().FirstOrDefault() ?? Smallest(item);
        IEnumerable<JsonNode> items = ValuesOf(item, null).Select(static value => value.DeepClone());
        return shape.Form == FieldShape.List
            ?
            [
                new JsonArray(), new JsonArray(first.DeepClone(), first.DeepClone()),
                .. items.Select(static value => new JsonArray(value)),
            ]
            :
            [
                new JsonObject(), .. items.Select(value => new JsonObject { [KeyOf(item)] = value }),
                .. ScalarValues.OddTexts.Select(key => new JsonObject { [key] = first.DeepClone() }),
            ];
    }

    private static string KeyOf(ValueShape item) => item.Type == FieldType.Quantity ? "cpu" : "a";

    /// <summary>A plausible value with nothing optional in it.</summary>
    private static JsonNode Smallest(ValueShape shape) => shape switch
    {
        { Item: { } item, Form: FieldShape.List } => new JsonArray(Smallest(item)),
        { Item: { } item } => new JsonObject { [KeyOf(item)] = Smallest(item) },
        { Type: FieldType.Object } => new JsonObject(shape.Fields.Where(static field => field.Value.IsRequired)
            .Select(static field => KeyValuePair.Create(field.Key, (JsonNode?)Smallest(field.Value)))),
        _ => shape.Known.Concat(ScalarValues.Of(shape.Type)).First().DeepClone(),
    };

    /// <param name="examples">Gets those that are made up.</param>
    private IEnumerable<FieldEdit> FindEdits(ComparedKind kind, JsonObject example, Queue<JsonObject> examples)
    {
        bool isInvalid = kind.Examples.Contains(example) && !kind.ValidExamples.Contains(example);
        foreach ((JsonNode node, ValueShape shape) in kind.Shape.Walk(example)
            .Where(part => part.Node is JsonObject && !(isInvalid && _common.Contains(part.Shape.Fields))))
        {
            // Each kind has its own rules for metadata.
            string parent = node.Pointer();
            bool isMetadata = parent == "/metadata";
            foreach ((string name, ValueShape field) in shape.Fields.Where(static each => !each.Value.IsDisabled))
            {
                bool isSet = !isMetadata && node[name] is not null;
                if (!_swept.Add((isMetadata ? kind : shape.Fields, name, isSet, isInvalid)))
                {
                    continue;
                }

                if ((field.Item ?? field).Fields is { Count: > 0 } inner
                    && !isInvalid && !_common.Contains(inner) && _madeUp.Add(inner))
                {
                    examples.Enqueue(new FieldEdit(parent, name, Smallest(field)).ApplyTo(example));
                }

                IEnumerable<JsonNode?> values = ValuesOf(field, node[name]);
                foreach (JsonNode? value in values.Append(null).DistinctBy(JsonTrees.Text)
                    .Where(value => !JsonNode.DeepEquals(value, node[name])))
                {
                    yield return new FieldEdit(parent, name, value);
                }
            }
        }
    }
}
