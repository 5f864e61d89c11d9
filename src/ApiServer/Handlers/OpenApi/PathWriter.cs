using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>Writes the operations of each path.</summary>
internal sealed class PathWriter(JsonWriter json, SpecificationVersion version, DefinitionWriter definitions)
{
    private const string StrategicPatch = "application/strategic-merge-patch+json";

    private static readonly string[] AnyType = ["*/*"];
    private static readonly string[] CustomTypes = [MediaRange.Json, MediaRange.Yaml];

    private static readonly string[] WatchTypes =
        [$"{MediaRange.Json};stream=watch", $"{MediaRange.Protobuf};stream=watch"];

    private static readonly string[] PatchTypes =
        ["application/json-patch+json", "application/merge-patch+json", StrategicPatch, "application/apply-patch+yaml"];

    private static readonly Parameter Pretty = new("pretty", "If true, the response is indented.", "query", "string");

    private static readonly Parameter[] PathParameters =
    [
        new("name", "The object's name.", "path", "string"),
        new("namespace", "Where the objects live.", "path", "string"),
        new("path", "What is asked for behind the object.", "path", "string"),
    ];

    /// <summary>The parameters that OpenAPI 2 defines once, and their keys.</summary>
    private readonly Dictionary<Parameter, string> _shared = [];

    private bool IsV2 => version == SpecificationVersion.Two;

    /// <summary>Parameters that all its operations have belong to the path (kube-openapi, pkg/builder).</summary>
    public void Write(ResourcePath path) => json.Object(path.Text, () =>
    {
        ApiOperation[] operations = [.. path.Verbs.Select(verb => new ApiOperation(path, verb))];
        Parameter[] common =
            [.. operations.Select(ParametersOf).Aggregate(static (left, right) => left.Intersect(right))];
        json.Array("parameters", Sort(common), parameter => json.Object(() => WriteParameter(parameter)));
        foreach (ApiOperation operation in operations)
        {
            json.Object(operation.Method, () => Write(operation, [.. Sort(ParametersOf(operation).Except(common))]));
        }
    });

    public void Write(DiscoveryPath path) => json.Object($"/{path.Path}/", () => json.Object("get", () =>
    {
        json.Text("operationId", path.OperationId);
        json.Texts("tags", [path.Tag]);
        WriteMediaTypes(path.Result == Definition.Text ? [] : path.Types, path.Types);
        WriteResponses([200], path.Result, path.Types);
    }));

    /// <summary>Writes the parameters that the paths have referred to.</summary>
    public void WriteShared()
    {
        foreach ((Parameter parameter, string key) in _shared)
        {
            json.Object(key, () => WriteInPlace(parameter));
        }
    }

    private static IEnumerable<Parameter> Sort(IEnumerable<Parameter> parameters) =>
        parameters.OrderBy(static parameter => parameter.Name, StringComparer.Ordinal);

    /// <summary>Custom kinds have no protobuf.</summary>
    private static string[] ResultTypes(ApiOperation operation) => operation switch
    {
        { IsCustom: true } => CustomTypes,
        { Path.IsConnection: true } => AnyType,
        { IsLog: true } => ["text/plain", .. Negotiation.Types],
        _ => [.. Negotiation.Types, .. operation.IsListOrWatch ? WatchTypes : []],
    };

    /// <summary>kubectl sends a strategic merge patch if it is listed, and custom kinds have none.</summary>
    private static string[] BodyTypes(ApiOperation operation) => operation.Action == "patch"
        ? [.. PatchTypes.Where(type => !operation.IsCustom || type != StrategicPatch)]
        : operation.IsCustom ? CustomTypes : AnyType;

    private IEnumerable<Parameter> ParametersOf(ApiOperation operation) =>
    [
        .. PathParameters.Where(place => operation.Path.Has($"{{{place.Name}}}")),
        .. operation.Path.IsConnection ? [] : new[] { Pretty },
        .. operation.Parameters.Where(row => row.KnownSince <= definitions.Features.Version).Select(static field =>
            new Parameter(field.Name, field.Documentation, "query", ScalarForm.Of(field.Type).Type)),
    ];

    private void Write(ApiOperation operation, Parameter[] parameters)
    {
        KindDescription subject = operation.IsCustom ? operation.Path.Owner : operation.Path.Subject;
        json.Text("operationId", OperationIds.Of(operation));
        json.Texts("tags", [OperationIds.TagOf(operation.Path.Owner)]);
        WriteRequest(operation, parameters);
        WriteResponses(operation.SuccessCodes, operation.Result, ResultTypes(operation));
        json.Text("x-kubernetes-action", operation.Action);
        json.Object("x-kubernetes-group-version-kind", () =>
        {
            json.Text("group", subject.Group);
            json.Text("kind", subject.Name);
            json.Text("version", subject.Version);
        });
    }

    private void WriteMediaTypes(string[] consumed, string[] produced)
    {
        if (IsV2)
        {
            json.Texts("consumes", consumed);
            json.Texts("produces", produced);
            json.Texts("schemes", ["https"]);
        }
    }

    private void WriteRequest(ApiOperation operation, Parameter[] parameters)
    {
        WriteMediaTypes(BodyTypes(operation), ResultTypes(operation));
        Definition? body = operation.Body;
        List<Action> all = [.. parameters.Select<Parameter, Action>(parameter => () => WriteParameter(parameter))];
        if (IsV2 && body is not null)
        {
            all.Insert(0, () => WriteV2Body(body, operation));
        }

        if (all.Count > 0)
        {
            json.Array("parameters", all, write => json.Object(write));
        }

        if (!IsV2 && body is not null)
        {
            json.Object("requestBody", () =>
            {
                WriteContent(BodyTypes(operation), body);
                WriteRequired(operation);
            });
        }
    }

    private void WriteV2Body(Definition body, ApiOperation operation)
    {
        json.Text("name", "body");
        json.Text("in", "body");
        WriteRequired(operation);
        json.Property("schema");
        definitions.Refer(body);
    }

    /// <summary>The body of a deletion is optional.</summary>
    private void WriteRequired(ApiOperation operation)
    {
        if (operation.Method != "delete")
        {
            json.Property("required");
            json.Bool(true);
        }
    }

    /// <summary>kubectl looks for dryRun and fieldValidation in place (kube-openapi, builder/parameters.go).</summary>
    private void WriteParameter(Parameter parameter)
    {
        if (!IsV2 || parameter.Name is "name" or "dryRun" or "fieldValidation")
        {
            WriteInPlace(parameter);
            return;
        }

        if (!_shared.TryGetValue(parameter, out string? key))
        {
            _shared[parameter] = key = $"{parameter.Name}-{_shared.Count}";
        }

        json.Text("$ref", $"#/parameters/{key}");
    }

    private void WriteInPlace(Parameter parameter)
    {
        json.Text("name", parameter.Name);
        json.Text("in", parameter.Place);
        json.Text("description", parameter.Description);
        if (parameter.Place == "path")
        {
            json.Property("required");
            json.Bool(true);
        }

        void WriteType()
        {
            json.Text("type", parameter.Type);
            json.Property("uniqueItems");
            json.Bool(true);
        }

        if (IsV2)
        {
            WriteType();
            return;
        }

        json.Object("schema", WriteType);
    }

    private void WriteResponses(IEnumerable<int> codes, Definition result, string[] types) =>
        json.Object("responses", () =>
        {
            foreach (int code in codes)
            {
                WriteResponse(code, result, types);
            }

            json.Object("401", () => json.Text("description", "Unauthorized"));
        });

    private void WriteResponse(int code, Definition result, string[] types) =>
        json.Object(code.ToString(CultureInfo.InvariantCulture), () =>
    {
        json.Text("description", code switch
        {
            200 => "OK",
            201 => "Created",
            _ => "Accepted",
        });
        if (IsV2)
        {
            json.Property("schema");
            definitions.Refer(result);
            return;
        }

        WriteContent(types, result);
    });

    private void WriteContent(IEnumerable<string> types, Definition definition) => json.Object("content", () =>
    {
        foreach (string type in types)
        {
            json.Object(type, () =>
            {
                json.Property("schema");
                definitions.Refer(definition);
            });
        }
    });

    /// <param name="Place">"path" or "query".</param>
    private sealed record Parameter(string Name, string Description, string Place, string Type);
}
