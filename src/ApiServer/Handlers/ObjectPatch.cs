using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.Json;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Applies a patch to an object and collects its warnings (apiserver, pkg/endpoints/handlers/patch.go). The patch is
/// parsed again for every attempt, because applying it modifies the parsed document.
/// </summary>
/// <param name="format">A constant of <see cref="PatchFormat"/>.</param>
internal sealed class ObjectPatch(string format, ReadOnlyMemory<byte> patch)
{
    private const int OperationsMax = 10_000;

    /// <summary>How to treat unknown and duplicate fields: "Ignore", "Warn" or "Strict".</summary>
    public required string Validation { get; init; }

    /// <summary>Only the status of the result is used.</summary>
    public bool IsForStatus { get; init; }

    /// <summary>Warnings of the last application.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    private bool IsChecked => Validation != "Ignore";

    /// <summary>
    /// Whether the patch may touch managedFields. A JSON patch can test and copy fields that it does not name, and an
    /// escape can hide a name.
    /// </summary>
    private bool MayTouchOwners => format == PatchFormat.Json
        || patch.Span.IndexOf("managedFields"u8) >= 0 || patch.Span.IndexOf("\\u"u8) >= 0;

    /// <summary>Returns the patched object; an <see cref="ObjectChange"/>.</summary>
    public ApiResult<KubernetesObject> Apply(KubernetesObject before)
    {
        // managedFields are often half of an object, and a result without them keeps the stored ones, so try without
        // them first. An error may quote the whole object, so a failed patch is repeated with them.
        return before.Metadata.ManagedFields is not null && !MayTouchOwners
            && Apply(before, isPartial: true) is { IsOK: true } patched
            ? patched
            : Apply(before, isPartial: false);
    }

    /// <param name="isPartial">Leaves out managedFields, and parses only what the patch names.</param>
    private ApiResult<KubernetesObject> Apply(KubernetesObject before, bool isPartial)
    {
        Warnings = [];
        List<string> problems = [];
        Action<JsonWriter, KubernetesObject> write = isPartial ? JsonValues.WriteFields : ObjectJson.Write;
        var original = new PooledBuffer();
        var content = new PooledBuffer();
        try
        {
            write(new JsonWriter(original), before);
            DocumentNode changes = Read(problems);
            DocumentNode current = UnparsedValue.ParseFor(isPartial ? changes : null, original.WrittenMemory);
            DocumentNode patched = Apply(current, changes, before.Kind, problems);
            patched.WriteTo(new JsonWriter(content));
            return Decode(content, before, changes, problems);
        }
        catch (PatchException exception)
        {
            return exception.Error switch
            {
                PatchError.Malformed => StatusErrors.BadRequest(exception.Message),
                PatchError.Inapplicable => StatusErrors.Rejected(exception.Message),
                PatchError.TooLarge => StatusErrors.TooLarge(exception.Message),
                _ => StatusErrors.Unclassified(exception.Message),
            };
        }
        finally
        {
            original.Release();
            content.Release();
        }
    }

    private DocumentNode Read(List<string> problems)
    {
        List<FieldProblem>? duplicates = IsChecked ? [] : null;
        try
        {
            DocumentNode changes = DocumentNode.Parse(patch.Span, duplicates);
            if (duplicates is { Count: > 0 })
            {
                string prefix = format == PatchFormat.Json ? "json patch " : "";
                problems.AddRange(FieldProblems.Describe(patch.Span, duplicates).Select(text => prefix + text));
            }

            return changes;
        }
        catch (ObjectFormatException exception)
        {
            throw new PatchException(PatchError.Malformed, $"error decoding patch: {exception.Message}");
        }
    }

    private DocumentNode Apply(
        DocumentNode current, DocumentNode changes, KindDescription kind, List<string> problems)
    {
        if (format == PatchFormat.Json)
        {
            JsonPatch operations = JsonPatch.Read(changes);
            if (IsChecked)
            {
                problems.AddRange(operations.UnknownFields);
            }

            return operations.Count <= OperationsMax ? operations.Apply(current) : throw new PatchException(
                PatchError.TooLarge,
                $"The allowed maximum operations in a JSON patch is {OperationsMax}, got {operations.Count}");
        }

        if (changes is not DocumentObject members)
        {
            throw new PatchException(
                PatchError.Malformed,
                $"error decoding patch: json: cannot unmarshal {GoText.JsonTypeOf(changes)} into Go value of type "
                + "map[string]interface {}");
        }

        return format == PatchFormat.Merge
            ? MergePatch.Apply(current, members)
            : StrategicMergePatch.Apply((DocumentObject)current, members, kind.Table);
    }

    private ApiResult<KubernetesObject> Decode(
        PooledBuffer patched, KubernetesObject before, DocumentNode changes, List<string> problems)
    {
        KindDescription kind = before.Kind;
        string? error;
        KubernetesObject? value = null;
        var type = new TypeMeta(kind.ApiVersion, kind.Name);
        try
        {
            List<FieldProblem>? unknown = IsChecked ? [] : null;
            // JSON and merge patches must not change the object's kind; strategic ones cannot.
            if (format != PatchFormat.Strategic)
            {
                type = TypeMeta.Read(patched.Written);
            }

            error = Mismatch(kind, type);
            value = (KubernetesObject)ObjectJson.Read(kind, patched.Written, unknown);
            if (unknown is { Count: > 0 })
            {
                problems.AddRange(ObjectBody.DescribeProblems(kind, type, patched.Written, unknown));
            }
        }
        catch (ObjectFormatException exception)
        {
            error = exception.Message;
        }

        error ??= Validation == "Strict" && problems.Count > 0
            ? $"strict decoding error: {string.Join(", ", problems)}"
            : null;
        if (error is null)
        {
            Warnings = problems;
            if (value is CustomObject custom
                && (IsForStatus ? type.ApiVersion.Length == 0 : type != new TypeMeta(kind.ApiVersion, kind.Name)))
            {
                custom.WrongType = type;
            }

            return value!;
        }

        return StatusErrors.InvalidPatch(
            format == PatchFormat.Strategic
                ? GoText.Of(changes)
                : System.Text.Encoding.UTF8.GetString(patched.Written),
            error);
    }

    /// <summary>A custom object can be read as any type that is well-formed.</summary>
    private static string? Mismatch(KindDescription kind, TypeMeta type) =>
        (kind.Custom is not null
            ? type.Kind.Length > 0 && type.ApiVersion.AsSpan().Count('/') < 2
            : (type.Kind == kind.Name || type.Kind.Length == 0)
                && (type.ApiVersion == kind.ApiVersion || type.ApiVersion.Length == 0))
            ? null
            : $"expected a {kind}, but the patch gives apiVersion \"{type.ApiVersion}\" and kind \"{type.Kind}\"";
}
