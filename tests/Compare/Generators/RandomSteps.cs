using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Objects;

namespace Keelson.Compare.Generators;

/// <summary>The requests of one case. Like a client, it bases each on the object that it has last received.</summary>
internal sealed class RandomSteps(Random random, ComparedKind kind, DescribedKinds described) : IStepSource
{
    private const string Table = "application/json;as=Table;g=meta.k8s.io;v=v1";
    private const string Metadata = "application/json;g=meta.k8s.io;v=v1;as=PartialObjectMetadata";

    private readonly RandomValues _values = new(random);
    private readonly RandomPatches _patches = new(random);
    private readonly RandomQueries _queries = new(random);
    private JsonObject _created = kind.Sample;
    private JsonObject? _current;
    private string _token = "";
    private int _code;

    private string ObjectPath => kind.ObjectPath;

    public IEnumerable<Step> Make()
    {
        if (kind.Definition is not null || kind is { IsConfiguration: true, IsOnlyCreated: false })
        {
            yield return kind.Definition is null
                ? new Step("POST", kind.Collection, kind.Sample)
                : new Step("POST", Step.Definitions, kind.Definition);
            if (_code != 201)
            {
                yield break;
            }

            yield return new Step("GET", ObjectPath);
        }

        for (int count = kind.Definition is null ? 25 : 50; count > 0; count--)
        {
            Step step = AddOptions(Next());
            yield return step;
            if (_token.Length > 0)
            {
                yield return step.With("continue", _token);
            }

            if (step.Method == "DELETE" || step.Resource.Split('/')[^1] is "eviction" or "scale"
                || (_code == 200 && _current.At("metadata.deletionTimestamp") is not null))
            {
                yield return new Step("GET", ObjectPath);
            }
        }

        if (kind is { IsConfiguration: false, IsOnlyCreated: false })
        {
            var watch = new Step(Step.Watch, kind.Collection, kind.Sample)
            {
                Accept = random.Pick(Step.Json, Step.Json, Table, Metadata, $"{Step.Protobuf},{Step.Json}"),
            };
            yield return random.Percent(70) ? watch : watch.With("labelSelector", random.Pick("!a", "a!=b"));
        }
    }

    public void Observe(Step step, JsonNode response)
    {
        _code = (int)response["code"]!;
        _token = response.TextAt("body.metadata.continue");
        if (_code == 404 && step.Resource == ObjectPath)
        {
            _current = null;
        }
        else if (!step.IsDryRun && response.TextAt("body.kind") == kind.Sample.TextAt("kind")
            && response.TextAt("body.metadata.name") == kind.ObjectName)
        {
            if (_code == 201)
            {
                _created = step.Body!.AsObject();
            }

            _current = response["body"]!.DeepClone().AsObject();
            _current.At("metadata.managedFields").Detach();
        }
    }

    private Step Next()
    {
        if (_current is null || kind.IsOnlyCreated)
        {
            JsonObject first = Named(random.Percent(25) ? kind.Sample : Example(), kind.ObjectName);
            return kind.IsOnlyCreated || random.Percent(70) ? new Step("POST", kind.Collection, first)
                : random.Percent(85) ? Apply(ObjectPath, AvoidedInputs.WithoutDeletion(first))
                : new Step("PUT", ObjectPath, AvoidedInputs.WithoutDeletion(first));
        }

        return random.Next(100) switch
        {
            < 12 => new Step("POST", kind.Collection, Example()).With("dryRun", "All"),
            < 16 when kind.IsNamespaced => new Step("POST", kind.Collection, Named(Example(), "second")),
            < 22 => new Step("GET", ObjectPath) { Accept = random.Pick(Step.Json, Table, Table, Metadata) },
            < 25 => List(),
            < 30 => Delete(),
            < 55 when kind.Subresources.Count > 0 => WriteSubresource(random.Pick(kind.Subresources), _current),
            _ => Write(ObjectPath, _current, _created, kind.Shape, "spec"),
        };
    }

    private JsonObject Example() =>
        random.Percent(25) ? random.Pick(kind.Examples) : _values.Change(random.Pick(kind.Examples), kind.Shape);

    /// <summary>Stored objects never have the name of one that belongs to the server.</summary>
    private JsonObject Named(JsonObject original, string name)
    {
        JsonObject value = original.DeepClone().AsObject();
        if (kind.IsOnlyCreated && !kind.IsConfiguration && random.Percent(90))
        {
            value.Remove("metadata");
            return value;
        }

        (value["metadata"] as JsonObject ?? (value["metadata"] = new JsonObject()))["name"] = name;
        if (random.Percent(15))
        {
            value["metadata"]!["labels"] = new JsonObject { ["a"] = random.Pick("a", "b") };
        }

        return value;
    }

    private Step Write(string path, JsonObject current, JsonObject applied, ValueShape shape, string focus)
    {
        JsonObject changed = _values.Change(current, shape, focus);
        Step Patch(string type, JsonNode? body) =>
            new("PATCH", path, body) { ContentType = $"application/{type}-patch+json" };
        return random.Next(100) switch
        {
            < 25 => new Step("PUT", path, changed),
            < 30 => new Step("PUT", path, _values.Change(applied, shape, focus)),
            < 42 => Patch("json", _patches.Operations(current, changed)),
            < 56 when kind.Definition is null || random.Percent(5) =>
                Patch("strategic-merge", _patches.Merge(current, changed, shape)),
            < 70 => Patch("merge", _patches.Merge(current, changed, null)),
            < 90 => Apply(path, _values.Change(applied, shape, focus)),
            _ => Apply(path, _values.Change(Bare(applied.TextAt("apiVersion"), applied.TextAt("kind")), shape, focus)),
        };
    }

    private JsonObject Bare(string apiVersion, string name) => new()
    {
        ["apiVersion"] = apiVersion,
        ["kind"] = name,
        ["metadata"] = new JsonObject { ["name"] = kind.ObjectName },
    };

    private Step Apply(string path, JsonObject value)
    {
        Step step = new Step("PATCH", path, value) { ContentType = Step.Apply }
            .With("fieldManager", random.Pick("ann", "ann", "bob", "kubectl"));
        return random.Percent(40) ? step.With("force", "true") : step;
    }

    private Step WriteSubresource(string name, JsonObject current)
    {
        string path = $"{ObjectPath}/{name}";
        KindDescription? own = name switch
        {
            "scale" => Objects.AutoscalingV1.Scale.Definition,
            "binding" => Objects.CoreV1.Binding.Definition,
            "eviction" => Objects.PolicyV1.Eviction.Definition,
            _ => null,
        };
        if (own is null)
        {
            return Write(path, current, _created, kind.Shape, name is "status" or "approval" ? "status" : "spec");
        }

        JsonObject value = Bare(own.ApiVersion, own.Name);
        if (name == "binding")
        {
            value["target"] = new JsonObject { ["name"] = "node" };
        }

        ValueShape shape = described.ShapeOf(own);
        return name != "scale" ? new Step("POST", path, random.Percent(50) ? value : _values.Change(value, shape))
            : random.Percent(15) ? new Step("GET", path)
            : Write(path, value, value, shape, "spec");
    }

    private Step List()
    {
        Step step = Select("GET") with { Accept = random.Pick(Step.Json, Step.Json, Table, $"{Metadata}List") };
        return kind.IsNamespaced && random.Percent(40) ? step.With("limit", "1") : step;
    }

    private Step Delete() => (random.Percent(85) ? new Step("DELETE", ObjectPath) : Select("DELETE")) with
    {
        // A body would override the dry run in the query.
        Body = kind.IsConfiguration ? null : random.PickJson(
            $$$"""
            null, null, null, {"gracePeriodSeconds":0}, {"gracePeriodSeconds":20}, {"gracePeriodSeconds":-1},
            {"propagationPolicy":"Foreground"}, {"propagationPolicy":"Orphan"}, {"propagationPolicy":"Background"},
            {"propagationPolicy":"a"}, {"orphanDependents":false}, {"dryRun":["All"]}, {"preconditions":{"uid":"a"}},
            {"preconditions":{"resourceVersion":"1"}}, {"preconditions":{"uid":"{{{_current.At("metadata.uid")}}}"}}
            """),
    };

    /// <summary>Outside the namespace it selects by name, which spares the server's own objects.</summary>
    private Step Select(string method)
    {
        var step = new Step(method, kind.Collection);
        if (!kind.IsNamespaced || kind.Plural == "serviceaccounts")
        {
            step = step.With("fieldSelector", $"metadata.name={kind.ObjectName}");
        }
        else if (random.Percent(40))
        {
            string field = random.Pick<string>(["metadata.name", "spec.a", .. kind.SelectableFields]);
            string value = _current.At(field) is JsonValue found ? found.ToString() : "";
            step = step.With("fieldSelector", $"{field}{random.Pick("=", "!=")}{value}{_queries.FieldSuffix()}");
        }

        return random.Percent(60) ? step : step.With("labelSelector", _queries.LabelSelector());
    }

    private Step AddOptions(Step step)
    {
        if (step.Accept == Step.Json && random.Percent(25))
        {
            step = step with { Accept = random.Pick(Step.Yaml, $"{Step.Protobuf},{Step.Json}") };
        }

        if (step.Method is "POST" or "PUT" && random.Percent(30))
        {
            bool isProtobuf = kind.Definition is null && random.Percent(50);
            step = step with { ContentType = isProtobuf ? Step.Protobuf : Step.Yaml };
        }

        if (step.Method is "POST" or "PUT" or "PATCH")
        {
            if (step.Path == step.Resource && random.Percent(30))
            {
                step = step.With("fieldManager", "bob");
            }

            if (random.Percent(10))
            {
                step = step.With("fieldValidation", random.Pick("Strict", "Ignore"));
            }
        }

        bool isDryRun = kind.IsConfiguration || (step.Method != "DELETE" && random.Percent(4));
        if (isDryRun && step is { IsDryRun: false, Method: not "GET" })
        {
            step = step.With("dryRun", "All");
        }

        return random.Percent(step.Method is "GET" or "DELETE" ? 10 : 1) ? _queries.AddParameter(step) : step;
    }
}
