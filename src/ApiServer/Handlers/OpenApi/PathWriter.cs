using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>Writes the operations of each path.</summary>
internal sealed class PathWriter(JsonWriter json, SpecificationVersion version, DefinitionWriter definitions)
{
    private static readonly string[] AnyType = ["*/*"];

    private static readonly string[] PatchTypes =
    [
        "application/apply-patch+yaml", "application/json-patch+json", "application/merge-patch+json",
        "application/strategic-merge-patch+json",
    ];

    private static readonly (string Name, string Description)[] PathParameters =
    [
        ("name", "The object's name."), ("namespace", "Where the objects live."),
        ("path", "What is asked for behind the object."),
    ];

    private bool IsV2 => version == SpecificationVersion.Two;

    public void Write(ResourcePath path) => json.Object(path.Text, () =>
    {
        IEnumerable<(string Name, string Description)> parameters =
            PathParameters.Where(place => path.Has($"{{{place.Name}}}"));
        json.Array("parameters", parameters, place => json.Object(() =>
        {
            WriteParameter(place.Name, place.Description, "path", "string");
            json.Property("required");
            json.Bool(true);
        }));
        foreach (string verb in path.Verbs)
        {
            var operation = new ApiOperation(path, verb);
            json.Object(operation.Method, () => Write(operation));
        }
    });

    /// <summary>Custom kinds have no protobuf.</summary>
    private static string[] ResultTypes(ApiOperation operation) =>
    [
        .. Negotiation.Types.Where(type =>
            operation.Path.Owner.Custom is null || !type.EndsWith("protobuf", StringComparison.Ordinal)),
    ];

    private void Write(ApiOperation operation)
    {
        KindDescription subject = operation.Path.Subject;
        json.Text("operationId", OperationIds.Of(operation));
        json.Texts("tags", [OperationIds.TagOf(operation.Path.Owner)]);
        WriteRequest(operation);
        json.Object("responses", () =>
        {
            foreach (int code in operation.SuccessCodes)
            {
                WriteResponse(code, operation);
            }

            json.Object("401", () => json.Text("description", "Unauthorized"));
        });
        json.Text("x-kubernetes-action", operation.Action);
        json.Object("x-kubernetes-group-version-kind", () =>
        {
            json.Text("group", subject.Group);
            json.Text("kind", subject.Name);
            json.Text("version", subject.Version);
        });
    }

    private void WriteRequest(ApiOperation operation)
    {
        // kubectl sends a strategic merge patch if it is listed, and custom kinds have none.
        string[] types = operation.Verb != "patch" ? AnyType
            : operation.Path.Owner.Custom is null ? PatchTypes
            : PatchTypes[..^1];
        if (IsV2)
        {
            json.Texts("consumes", types);
            json.Texts("produces", operation.Result is null ? AnyType : ResultTypes(operation));
        }

        json.Property("parameters");
        json.BeginArray();
        foreach (FieldRow field in operation.Parameters.Where(option => option.KnownSince <= definitions.Served))
        {
            json.Separate();
            json.Object(() =>
                WriteParameter(field.Name, field.Documentation, "query", ScalarForm.Of(field.Type).Type));
        }

        if (IsV2 && operation.Body is { } old)
        {
            json.Separate();
            json.Object(() => WriteV2Body(old, operation));
        }

        json.EndArray();
        if (!IsV2 && operation.Body is { } body)
        {
            json.Object("requestBody", () =>
            {
                WriteContent(types, body);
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

    private void WriteParameter(string name, string description, string place, string type)
    {
        json.Text("name", name);
        json.Text("in", place);
        json.Text("description", description);
        if (IsV2)
        {
            json.Text("type", type);
            return;
        }

        json.Object("schema", () => json.Text("type", type));
    }

    private void WriteResponse(int code, ApiOperation operation) =>
        json.Object(code.ToString(CultureInfo.InvariantCulture), () =>
    {
        json.Text("description", code switch
        {
            200 => "OK",
            201 => "Created",
            _ => "Accepted",
        });
        if (operation.Result is not { } result)
        {
            return;
        }

        if (IsV2)
        {
            json.Property("schema");
            definitions.Refer(result);
            return;
        }

        WriteContent(ResultTypes(operation), result);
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
}
