using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Objects.Tables;

namespace Keelson.Compare.Generators;

/// <summary>Makes custom kinds with random schemas. Some definitions are invalid.</summary>
internal sealed class RandomDefinitions(Random random, ValueShape metadata)
{
    private const int DepthMax = 3;

    /// <summary>By type: the keywords that a schema may get.</summary>
    private static readonly Dictionary<string, string> Keywords = new()
    {
        ["string"] = """
            {"maxLength":3}, {"minLength":2}, {"pattern":"^[a-z]+$"}, {"enum":["a","b"]}, {"format":"date-time"},
            {"format":"hostname"}, {"format":"byte"}, {"format":"ipv4"}, {"not":{"enum":["b"]}}, {"default":"a"},
            {"anyOf":[{"maxLength":1},{"pattern":"^w"}]},
            {"maxLength":64,"x-kubernetes-validations":[{"rule":"self.startsWith('a')","reason":"FieldValueForbidden"}]}
            """,
        ["integer"] = """
            {"minimum":1}, {"maximum":10}, {"maximum":3,"exclusiveMaximum":true}, {"multipleOf":2}, {"format":"int32"},
            {"enum":[1,2]}, {"allOf":[{"minimum":0},{"maximum":80}]}, {"default":2},
            {"x-kubernetes-validations":[{"rule":"self >= oldSelf","message":"may only grow"}]},
            {"x-kubernetes-validations":[{"rule":"10 / self > 1","messageExpression":"'too' + ' large'"}]}
            """,
        ["number"] = """{"minimum":0.5}, {"minimum":0,"exclusiveMinimum":true}, {"multipleOf":0.5}, {"default":1.5}""",
        ["boolean"] = """{"default":true}, {"x-kubernetes-validations":[{"rule":"self"}]}""",
        ["array"] = """
            {"maxItems":2}, {"minItems":1}, {"default":[]}, {"x-kubernetes-validations":[{"rule":"size(self) != 2"}]}
            """,
        ["object"] = """
            {"required":["a"]}, {"maxProperties":2}, {"minProperties":1}, {"x-kubernetes-map-type":"atomic"},
            {"x-kubernetes-preserve-unknown-fields":true}, {"oneOf":[{"required":["a"]},{"required":["b"]}]},
            {"default":{}}, {"x-kubernetes-validations":[{"rule":"has(self.a)","fieldPath":".a"}]},
            {"x-kubernetes-validations":[{"rule":"self == oldSelf"}]}
            """,
    };

    public static JsonObject Define(JsonObject schema) => JsonNode.Parse(
        $$$"""
        {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition",
          "metadata":{"name":"boats.example.org"},
          "spec":{"group":"example.org","scope":"Namespaced","names":{"plural":"boats","kind":"Boat"},
            "versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{{{schema.Text()}}} }}]}}
        """)!.AsObject();

    public ComparedKind Make()
    {
        var properties = new JsonObject { ["spec"] = MakeObject(0), ["status"] = MakeObject(DepthMax - 1) };
        properties.At("spec.properties")!["replicas"] = new JsonObject { ["type"] = "integer" };
        var schema = new JsonObject { ["type"] = "object", ["properties"] = properties };
        JsonObject definition = Define(schema);
        bool isNamespaced = random.Percent(80);
        definition["spec"]!["scope"] = isNamespaced ? "Namespaced" : "Cluster";
        JsonNode version = AddVersionFeatures(definition.At("spec.versions")!.AsArray());
        ValueShape shape = ShapeOf(schema);
        shape.Fields["metadata"] = metadata;
        var sample = new JsonObject
        {
            ["apiVersion"] = $"example.org/{version["name"]}",
            ["kind"] = "Boat",
            ["metadata"] = new JsonObject { ["name"] = "sample" },
        };
        var kind = new ComparedKind("boats", isNamespaced, shape, sample)
        {
            Definition = definition,
            Subresources = [.. version["subresources"]!.AsObject().Select(static member => member.Key)],
            SelectableFields = ["spec.replicas"],
        };
        for (int count = 0; count < 4; count++)
        {
            kind.Examples.Add(sample.DeepClone().AsObject());
            kind.Examples[^1]["spec"] = new RandomValues(random).Make(shape.Fields["spec"]);
        }

        return kind;
    }

    private static ValueShape ShapeOf(JsonNode schema)
    {
        JsonNode? item = schema["items"] ?? schema["additionalProperties"];
        var shape = new ValueShape(schema.TextAt("type") switch
        {
            "string" => schema.TextAt("format") == "date-time" ? FieldType.Time : FieldType.Text,
            "integer" => FieldType.Int64,
            "number" => FieldType.Double,
            "boolean" => FieldType.Bool,
            "" => schema["x-kubernetes-int-or-string"] is null ? FieldType.Json : FieldType.IntOrString,
            _ => FieldType.Object,
        })
        {
            Form = item is null ? FieldShape.Single : schema["items"] is null ? FieldShape.Map : FieldShape.List,
            Item = item is null ? null : ShapeOf(item),
            Fields = schema["properties"].Children().ToDictionary(static field => field.GetPropertyName(), ShapeOf),
            IsRequired = schema.Parent?.Parent.At("required") is not null && schema.GetPropertyName() == "a",
        };
        if (schema["x-kubernetes-embedded-resource"] is not null)
        {
            shape.Known.Add(JsonNode.Parse("""{"apiVersion":"v1","kind":"Pod","metadata":{"name":"a","b":1}}""")!);
        }

        return shape;
    }

    /// <summary>Returns the version that requests use, which need not be the stored one.</summary>
    private JsonNode AddVersionFeatures(JsonArray versions)
    {
        JsonNode stored = versions[0]!;
        stored["subresources"] = random.PickJson(
            """
            {}, {"status":{}},
            {"status":{},"scale":{"specReplicasPath":".spec.replicas","statusReplicasPath":".status.replicas"}}
            """);
        stored["selectableFields"] = random.PickJson("""[], [{"jsonPath":".spec.replicas"}]""");
        stored["additionalPrinterColumns"] = random.PickJson(
            """
            [], [{"name":"A","type":"string","jsonPath":".spec.a"},{"name":"B","type":"integer","jsonPath":".spec.b"}]
            """);
        if (random.Percent(20))
        {
            versions.Add(stored.DeepClone());
            (versions[1]!["name"], versions[1]!["storage"]) = ("v2", false);
        }

        return versions[^1]!;
    }

    private JsonObject MakeSchema(int depth)
    {
        JsonObject schema = random.Next(depth < DepthMax ? 12 : 5) switch
        {
            < 4 => MakeScalar(),
            4 => random.PickJson(
                """
                {"x-kubernetes-int-or-string":true}, {"x-kubernetes-preserve-unknown-fields":true},
                {"type":"object","x-kubernetes-embedded-resource":true,"x-kubernetes-preserve-unknown-fields":true}
                """)!.AsObject(),
            < 7 => MakeObject(depth),
            7 => new JsonObject { ["type"] = "object", ["additionalProperties"] = MakeSchema(depth + 1) },
            _ => MakeList(depth),
        };
        while (Keywords.TryGetValue(schema.TextAt("type"), out string? keywords) && random.Percent(35))
        {
            foreach ((string name, JsonNode? value) in random.PickJson(keywords)!.AsObject())
            {
                schema[name] = value!.DeepClone();
            }
        }

        if (random.Percent(10))
        {
            schema["nullable"] = true;
        }

        return schema;
    }

    private JsonObject MakeScalar() =>
        new() { ["type"] = random.Pick("string", "string", "integer", "integer", "number", "boolean") };

    private JsonObject MakeObject(int depth)
    {
        var properties = new JsonObject();
        foreach (char name in depth == 0 ? "abcd" : "ab")
        {
            properties[$"{name}"] = MakeSchema(depth + 1);
        }

        return new JsonObject { ["type"] = "object", ["properties"] = properties };
    }

    private JsonObject MakeList(int depth)
    {
        string type = random.Pick("atomic", "set", "map", "map");
        JsonObject items = type == "map" ? MakeObject(depth) : type == "set" ? MakeScalar() : MakeSchema(depth + 1);
        var schema = new JsonObject { ["type"] = "array", ["x-kubernetes-list-type"] = type, ["items"] = items };
        if (type == "map")
        {
            schema["x-kubernetes-list-map-keys"] = new JsonArray("a");
            items["required"] = new JsonArray("a");
            items["properties"]!["a"] = MakeScalar();
        }

        return schema;
    }
}
