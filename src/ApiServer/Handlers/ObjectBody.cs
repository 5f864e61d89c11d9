using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers;

/// <summary>Decodes a request's body to an object of the kind in the path.</summary>
internal static class ObjectBody
{
    private static readonly string[] Accepted = [MediaRange.Json, MediaRange.Yaml, MediaRange.Protobuf];

    public static async ValueTask<ApiResult<KubernetesObject>> ReadAsync(ApiCall call, KindDescription kind)
    {
        if (call.Http.Features.Get<IDocumentContent>()?.Document is { } sent && sent.Kind == kind)
        {
            return Accept(call, (KubernetesObject)sent.Clone(normalizes: true));
        }

        ApiResult<PooledBuffer> body = await call.ReadBodyAsync();
        if (!body.IsOK)
        {
            return body.Error;
        }

        try
        {
            ApiResult<KubernetesObject> value = Decode(call, kind, body.Value.Written);
            return value.IsOK ? Accept(call, value.Value) : value;
        }
        finally
        {
            body.Value.Release();
        }
    }

    /// <summary>
    /// A custom object that names another group or kind has no schema but that of its metadata
    /// (apiextensions-apiserver, pkg/apiserver/customresource_handler.go: unstructuredSchemaCoercer).
    /// </summary>
    public static IReadOnlyList<string> DescribeProblems(
        KindDescription kind, TypeMeta type, ReadOnlySpan<byte> json, List<FieldProblem> problems)
    {
        bool hasSchema = kind.Custom is null || (type.Kind == kind.Name && type.ApiVersion.Split('/')[0] == kind.Group);
        return FieldProblems.Describe(json, problems, unknownBelow: hasSchema ? "" : "metadata.");
    }

    private static ApiResult<KubernetesObject> Accept(ApiCall call, KubernetesObject value)
    {
        AuditNotes.Of(call.Http)?.RecordRequest(value);
        if (ValidateIdentity(value, call.Info) is { } error)
        {
            return error;
        }

        Warnings.Add(call.Http, DuplicateOwnerReferences.Remove(value.Metadata, when: "") ?? "");
        return value;
    }

    private static StatusError? ValidateIdentity(KubernetesObject value, RequestInfo info) => info.Verb == "update"
        ? ObjectIdentity.Apply(value.Metadata, info.ObjectNamespace, info.Name)
        : ObjectIdentity.Apply(value.Metadata, info.ObjectNamespace);

    private static ApiResult<KubernetesObject> Decode(ApiCall call, KindDescription kind, ReadOnlySpan<byte> body)
    {
        string type = (call.Http.Request.ContentType ?? "").Split(';')[0].Trim().ToLowerInvariant();
        try
        {
            switch (type)
            {
                case MediaRange.Protobuf when kind.Custom is null:
                    ReadOnlySpan<byte> message = ObjectProtobuf.Open(body, out TypeMeta meta);
                    return Mismatch(kind, meta) is { } other ? other : (KubernetesObject)ObjectProtobuf.Read(
                        kind, message);
                case MediaRange.Json or "":
                    return DecodeJson(call, kind, body);
                case MediaRange.Yaml:
                    return DecodeYaml(call, kind, body);
                default:
                    return StatusErrors.UnsupportedMediaType(kind.Custom is null ? Accepted : Accepted[..^1]);
            }
        }
        catch (ObjectFormatException exception)
        {
            return Unreadable(kind, exception.Message);
        }
    }

    private static ApiResult<KubernetesObject> DecodeYaml(ApiCall call, KindDescription kind, ReadOnlySpan<byte> body)
    {
        var json = new PooledBuffer();
        try
        {
            YamlReader.CopyTo(new JsonWriter(json), body);
            return DecodeJson(call, kind, json.Written, yaml: body);
        }
        finally
        {
            json.Release();
        }
    }

    /// <param name="kind">The kind in its path.</param>
    /// <param name="body">JSON.</param>
    /// <param name="yaml">What the JSON was made from, if anything. Its duplicates are named by line.</param>
    private static ApiResult<KubernetesObject> DecodeJson(
        ApiCall call, KindDescription kind, ReadOnlySpan<byte> body, ReadOnlySpan<byte> yaml = default)
    {
        TypeMeta type = TypeMeta.Read(body);
        string validation = call.Query("fieldValidation");
        StatusError? mismatch = RequireKind(call, kind, type, body) ?? Mismatch(kind, type);
        if (mismatch is not null && (kind.Custom is null || type.Kind.Length == 0))
        {
            return mismatch;
        }

        List<FieldProblem>? problems = validation == "Ignore" ? null : [];
        var value = (KubernetesObject)ObjectJson.Read(kind, body, problems);
        (value as CustomObject)?.WrongType = type.Kind == kind.Name ? null : type;
        if (problems is not { Count: > 0 })
        {
            return mismatch is null ? value : mismatch;
        }

        bool repeatsKeys = !yaml.IsEmpty && problems.RemoveAll(static problem => problem.IsDuplicate) > 0;
        List<string> duplicates = repeatsKeys ? YamlReader.DuplicateKeys(yaml) : [];
        IReadOnlyList<string> texts = DescribeProblems(kind, type, body, problems);
        if (validation == "Strict" && duplicates.Count + texts.Count > 0)
        {
            IEnumerable<string> errors = duplicates.Count > 0 ? texts.Prepend(YamlReader.ErrorOf(duplicates)) : texts;
            string why = $"strict decoding error: {string.Join(", ", errors)}";
            return kind.Custom is null ? Unreadable(kind, why) : Unreadable(type, why);
        }

        Warnings.Add(call.Http, [.. duplicates, .. texts]);
        return mismatch is null ? value : mismatch;
    }

    /// <summary>Custom objects must say what they are.</summary>
    private static StatusError? RequireKind(ApiCall call, KindDescription kind, TypeMeta type, ReadOnlySpan<byte> body)
    {
        const int ShownMax = 1024;
        const int SummaryMax = 30;
        if (kind.Custom is null || type.Kind.Length > 0)
        {
            return null;
        }

        string text = System.Text.Encoding.UTF8.GetString(body[..Math.Min(body.Length, ShownMax)]);
        string why = $"Object 'Kind' is missing in '{text}'";
        return call.Query("fieldValidation") == "Ignore" ? Unreadable(kind, why) : StatusErrors.BadRequest(
            $"the object provided is unrecognized (must be of type {kind.Name}): {why} "
            + $"({(text.Length > SummaryMax ? $"{text[..SummaryMax]} ..." : text)})");
    }

    /// <summary>
    /// apiVersion and kind of a built-in kind may be missing, but must not differ from the path. The kind of a custom
    /// object is validated later, with its fields.
    /// </summary>
    private static StatusError? Mismatch(KindDescription kind, TypeMeta type) =>
        (type.ApiVersion.Length > 0 || kind.Custom is not null) && type.ApiVersion != kind.ApiVersion
            && !IsBetaEviction(kind, type)
            ? StatusErrors.BadRequest(
                $"the API version in the data ({type.ApiVersion}) does not match the expected API version "
                + $"({kind.ApiVersion})")
        : kind.Custom is null && type.Kind.Length > 0 && type.Kind != kind.Name
            ? StatusErrors.BadRequest(
                $"the kind in the data ({type.Kind}) does not match the expected kind ({kind.Name})")
        : null;

    /// <summary>The beta Eviction has the same fields, and older tools for draining nodes still send it.</summary>
    private static bool IsBetaEviction(KindDescription kind, TypeMeta type) =>
        type.ApiVersion == "policy/v1beta1" && kind == Objects.PolicyV1.Eviction.Definition;

    private static StatusError Unreadable(KindDescription kind, string why) =>
        Unreadable(new TypeMeta(kind.ApiVersion, kind.Name), why);

    private static StatusError Unreadable(TypeMeta type, string why) => StatusErrors.BadRequest(
        type.ApiVersion.Split('/')[^1] is { Length: > 0 } version
            ? $"{type.Kind} in version \"{version}\" cannot be handled as a {type.Kind}: {why}"
            : "Object 'apiVersion' is missing in 'object has no apiVersion field'");
}
