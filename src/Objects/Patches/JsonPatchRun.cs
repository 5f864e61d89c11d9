namespace Keelson.Objects.Patches;

/// <summary>Applies the operations of a JSON patch to a document.</summary>
internal sealed class JsonPatchRun(DocumentNode document)
{
    /// <summary>
    /// Repeated copies could grow a document exponentially (apiserver, pkg/server/config.go: JSONPatchMaxCopyBytes).
    /// </summary>
    private const long CopiedBytesMax = 3 * 1024 * 1024;

    private const string Missing = "missing value";

    private long _copiedBytes;

    public DocumentNode Document { get; private set; } = document;

    public void Do(JsonPatchOperation operation)
    {
        switch (operation.Kind)
        {
            case "add":
                Add(operation);
                break;
            case "remove":
                Remove(operation);
                break;
            case "replace":
                Replace(operation);
                break;
            case "move":
                Move(operation);
                break;
            case "copy":
                Copy(operation);
                break;
            case "test":
                Test(operation);
                break;
            default:
                throw Error($"Unexpected kind: {operation.Kind}");
        }
    }

    private static PatchException Error(string message) => new(PatchError.Inapplicable, message);

    private static string PathOf(JsonPatchOperation operation) =>
        operation.Path ?? throw Error($"{operation.Kind} operation failed to decode path: {Missing}");

    /// <summary>Throws if there is an error.</summary>
    private static void Check(string? error, string where)
    {
        if (error is not null)
        {
            throw Error($"{where}: {error}");
        }
    }

    private void Add(JsonPatchOperation operation)
    {
        string path = PathOf(operation);
        JsonPatchTarget target = Find(path) ?? throw Error(
            $"add operation does not apply: doc is missing path: \"{path}\": {Missing}");
        Check(target.Add(operation.Value), $"error in add for path: '{path}'");
    }

    private void Remove(JsonPatchOperation operation)
    {
        string path = PathOf(operation);
        JsonPatchTarget target = Find(path) ?? throw Error(
            $"remove operation does not apply: doc is missing path: \"{path}\": {Missing}");
        Check(target.Remove(), $"error in remove for path: '{path}'");
    }

    private void Replace(JsonPatchOperation operation)
    {
        string path = PathOf(operation);
        if (path.Length == 0)
        {
            Document = operation.Value is not DocumentScalar
                ? operation.Value
                : throw Error("replace operation value must be object or array");
            return;
        }

        JsonPatchTarget target = Find(path) ?? throw Error(
            $"replace operation does not apply: doc is missing path: {path}: {Missing}");
        if (target.Replace(operation.Value) is not null)
        {
            throw Error($"replace operation does not apply: doc is missing key: {path}: {Missing}");
        }
    }

    private void Move(JsonPatchOperation operation)
    {
        JsonPatchTarget source = FindSource(operation);
        string where = $"error in move for path: '{source.Key}'";
        Check(source.Get(out DocumentNode? value), where);
        Check(source.Remove(), where);
        string path = PathOf(operation);
        Check(FindDestination(operation).Add(value ?? DocumentScalar.Null), $"error in move for path: '{path}'");
    }

    private void Copy(JsonPatchOperation operation)
    {
        Check(FindSource(operation).Get(out DocumentNode? value), $"error in copy for from: '{operation.From}'");
        JsonPatchTarget destination = FindDestination(operation);
        DocumentNode copy = (value ?? DocumentScalar.Null).Clone(depth: 1, ref _copiedBytes);
        if (_copiedBytes > CopiedBytesMax)
        {
            throw Error(
                $"Unable to complete the copy, the accumulated size increase of copy is {_copiedBytes}, "
                + $"exceeding the limit {CopiedBytesMax}");
        }

        Check(destination.Add(copy), "error while adding value during copy");
    }

    /// <summary>A missing value equals null.</summary>
    private void Test(JsonPatchOperation operation)
    {
        string path = PathOf(operation);
        DocumentNode? value = Document;
        if (path.Length > 0)
        {
            JsonPatchTarget target = Find(path) ?? throw Error(
                $"test operation does not apply: is missing path: {path}: {Missing}");
            Check(target.Get(out value), $"error in test for path: '{path}'");
        }

        if (!(value ?? DocumentScalar.Null).DeepEquals(operation.Value))
        {
            throw new PatchException(PatchError.Inapplicable, $"testing value {path} failed: test failed")
            {
                IsFailedTest = true,
            };
        }
    }

    private JsonPatchTarget FindSource(JsonPatchOperation operation)
    {
        string from = operation.From ?? throw Error(
            $"{operation.Kind} operation failed to decode from: operation, missing from field: {Missing}");
        return Find(from) ?? throw Error(
            $"{operation.Kind} operation does not apply: doc is missing from path: {from}: {Missing}");
    }

    private JsonPatchTarget FindDestination(JsonPatchOperation operation)
    {
        string path = PathOf(operation);
        return Find(path) ?? throw Error(
            $"{operation.Kind} operation does not apply: doc is missing destination path: {path}: {Missing}");
    }

    /// <summary>Null if the parent does not exist or is a scalar.</summary>
    private JsonPatchTarget? Find(string path)
    {
        if (path is not ['/', ..])
        {
            return null;
        }

        DocumentNode? container = Document;
        int begin = 1;
        for (int end = path.IndexOf('/', begin); end >= 0; end = path.IndexOf('/', begin))
        {
            string? error = new JsonPatchTarget(container, Unescape(path[begin..end])).Get(out container);
            if (error is not null || container is null or DocumentScalar)
            {
                return null;
            }

            begin = end + 1;
        }

        return new JsonPatchTarget(container, Unescape(path[begin..]));
    }

    /// <summary>RFC 6901, section 4: "~1" is replaced before "~0", so that "~01" becomes "~1".</summary>
    private static string Unescape(string token) => !token.Contains('~', StringComparison.Ordinal)
        ? token
        : token.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
}
