namespace Keelson.Objects.Patches;

/// <summary>
/// JSON Patch (RFC 6902) with the API server's extensions (evanphx/json-patch): "replace" accepts a missing member, and
/// negative indexes count from the end.
/// </summary>
internal sealed class JsonPatch
{
    private readonly List<JsonPatchOperation> _operations = [];
    private readonly List<string> _unknownFields = [];

    private JsonPatch()
    {
    }

    public int Count => _operations.Count;

    /// <summary>Unknown fields of operations, in Kubernetes' words.</summary>
    public IReadOnlyList<string> UnknownFields => _unknownFields;

    /// <exception cref="PatchException">The patch is no list of operations.</exception>
    public static JsonPatch Read(DocumentNode patch)
    {
        var result = new JsonPatch();
        if (patch.IsNull)
        {
            return result;
        }

        if (patch is not DocumentList list)
        {
            throw Mismatch(patch, "value of type []handlers.jsonPatchOp");
        }

        foreach (DocumentNode element in list.Elements)
        {
            result.Add(element as DocumentObject ?? throw Mismatch(element, "value of type handlers.jsonPatchOp"));
        }

        return result;
    }

    /// <param name="document">May be modified; the result reuses nodes of the document and of the patch.</param>
    /// <exception cref="PatchException">An operation cannot be applied, or a test failed.</exception>
    public DocumentNode Apply(DocumentNode document)
    {
        var run = new JsonPatchRun(document);
        foreach (JsonPatchOperation operation in _operations)
        {
            run.Do(operation);
        }

        return run.Document;
    }

    private static string? TextOf(DocumentObject operation, string name) => operation.Find(name) switch
    {
        null or { IsNull: true } => null,
        DocumentScalar { Kind: ScalarKind.Text } text => text.Text,
        { } other => throw Mismatch(other, $"struct field jsonPatchOp.{name} of type string"),
    };

    private static PatchException Mismatch(DocumentNode found, string expected) => new(
        PatchError.Malformed,
        $"error decoding patch: json: cannot unmarshal {GoText.JsonTypeOf(found)} into Go {expected}");

    private void Add(DocumentObject operation)
    {
        foreach (string name in operation.Members.Keys)
        {
            if (name is not ("op" or "path" or "from" or "value"))
            {
                _unknownFields.Add($"json patch unknown field \"[{Count}].{name}\"");
            }
        }

        _operations.Add(new JsonPatchOperation(
            TextOf(operation, "op") ?? "unknown",
            TextOf(operation, "path"),
            TextOf(operation, "from"),
            operation.Find("value") ?? DocumentScalar.Null));
    }
}
