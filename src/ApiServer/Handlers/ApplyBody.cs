using System.Text.Json;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Handlers;

/// <summary>Reads the body of a server-side apply, YAML or JSON (apiserver, pkg/endpoints/handlers/patch.go).</summary>
internal static class ApplyBody
{
    public static ApiResult<AppliedConfiguration> Read(ApiCall call, KindDescription kind, ReadOnlySpan<byte> body)
    {
        var converted = new PooledBuffer();
        try
        {
            ReadOnlySpan<byte> json = body;
            if (!IsJson(body))
            {
                YamlReader.CopyTo(new JsonWriter(converted), body);
                json = converted.Written;
            }

            AuditNotes.Of(call.Http)?.RecordPatch(json);
            string validation = call.Query("fieldValidation");
            List<FieldProblem> problems = [];
            DocumentNode value = DocumentNode.Parse(json, validation == "Ignore" ? null : problems);
            List<string> duplicates = problems.Count == 0 ? [] : YamlReader.DuplicateKeys(body);
            if (duplicates.Count > 0 && validation == "Strict")
            {
                return StatusErrors.BadRequest(
                    $"error strict decoding YAML: error converting YAML to JSON: {YamlReader.ErrorOf(duplicates)}");
            }

            Warnings.Add(call.Http, duplicates);
            return (value.IsNull ? new DocumentObject() : value) is DocumentObject members
                ? AppliedConfiguration.Read(members, kind, call.IsTrue("force"))
                : StatusErrors.BadRequest($"error decoding YAML: expected an object, found {GoText.JsonTypeOf(value)}");
        }
        catch (ObjectFormatException exception)
        {
            return StatusErrors.BadRequest($"error decoding YAML: {exception.Message}");
        }
        finally
        {
            converted.Release();
        }
    }

    /// <summary>Programs send JSON, which is read many times faster than the YAML that it also is.</summary>
    private static bool IsJson(ReadOnlySpan<byte> body)
    {
        if (!body.TrimStart(" \t\r\n"u8).StartsWith((byte)'{'))
        {
            return false;
        }

        try
        {
            var reader = new Utf8JsonReader(body, JsonObjectReader.Options);
            reader.Read();
            reader.Skip();
            return !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
