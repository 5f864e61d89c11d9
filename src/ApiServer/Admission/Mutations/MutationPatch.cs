using System.Text.Json;
using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Requests;
using Keelson.Cel.Values;
using Keelson.Objects.Json;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Admission.Mutations;

/// <summary>Applies the result of a mutation (apiserver, pkg/admission/plugin/policy/mutating/patch).</summary>
internal static class MutationPatch
{
    /// <summary>An error if the result is no such object any more; that ends the request.</summary>
    /// <param name="result">An Object, or a list of JSONPatch.</param>
    /// <exception cref="PatchException">It cannot be applied; the policy's failurePolicy decides.</exception>
    public static ApiResult<ApiDocument> Apply(CelValue result, VersionedRequest shown)
    {
        ApiDocument value = shown.Value!;
        DocumentNode patch = new MutationJson().Of(result);
        try
        {
            JsonElement json = patch is DocumentList ? Patch(patch, shown) : Merge(patch, shown);
            List<FieldProblem> problems = [];
            ApiDocument changed = ObjectJson.Read(value.Kind, JsonValues.BytesOf(json), problems);
            return problems.Count > 0 && value is not CustomObject
                ? InternalErrors.Of("strict decoding error: "
                    + string.Join(", ", FieldProblems.Describe(JsonValues.BytesOf(json), problems)))
                : shown.IsRenamedIn(changed)
                    ? InternalErrors.Of($"a mutation changes the name in the request's path, {shown.Attributes.Name}")
                : changed;
        }
        catch (ObjectFormatException exception)
        {
            return patch is DocumentList
                ? InternalErrors.Of(exception.Message)
                : throw new PatchException(PatchError.Inapplicable, exception.Message);
        }
    }

    private static JsonElement Patch(DocumentNode patch, VersionedRequest shown)
    {
        try
        {
            return JsonValues.Write(JsonPatch.Read(patch).Apply(DocumentNode.Parse(shown.ValueJson)).WriteTo);
        }
        catch (PatchException exception)
        {
            // A failed test is how a patch says that it does not apply.
            return exception.IsFailedTest
                ? JsonElement.Parse(shown.ValueJson, JsonValues.Options)
                : throw new PatchException(exception.Error, $"JSON Patch: {exception.Message}");
        }
    }

    private static JsonElement Merge(DocumentNode patch, VersionedRequest shown)
    {
        MergeType type = MergeType.Of(shown.Value!.Kind.Schema);
        JsonElement applied = JsonValues.Write(patch.WriteTo);
        string? error = ValueCheck.Validate(applied, type) is { } mismatch
            ? $"failed to convert patch object to typed object: {mismatch}"
            : string.Join(", ", FindAtomics(applied, type, "")) is [_, ..] paths
                ? $"invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: {paths}"
            : null;
        return error is null
            ? ValueMerge.Of(JsonElement.Parse(shown.ValueJson, JsonValues.Options), applied, type)
            : throw new PatchException(PatchError.Inapplicable, $"error applying patch: {error}");
    }

    /// <summary>
    /// An atomic value would replace all that the object has there, which a policy's author rarely means. Upstream
    /// follows only declared fields, so the values of a map can be replaced.
    /// </summary>
    private static IEnumerable<string> FindAtomics(JsonElement value, MergeType type, string path)
    {
        if (value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array) || type.Schema is null)
        {
            return [];
        }

        IEnumerable<string> inner = value.ValueKind == JsonValueKind.Array
            ? value.EnumerateArray().SelectMany((item, index) => FindAtomics(item, type.Item, $"{path}[{index}]"))
            : value.EnumerateObject().Where(field => type.Declares(field.Name))
                .SelectMany(field => FindAtomics(field.Value, type.Member(field.Name), $"{path}.{field.Name}"));
        return type.IsGranular(value) ? inner : inner.Prepend(path);
    }
}
