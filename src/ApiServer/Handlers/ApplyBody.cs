using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Handlers;

/// <summary>Reads the body of a server-side apply, YAML or JSON (apiserver, pkg/endpoints/handlers/patch.go).</summary>
internal static class ApplyBody
{
    public static ApiResult<AppliedConfiguration> Read(ApiCall call, KindDescription kind, ReadOnlySpan<byte> body)
    {
        var converted = new PooledBuffer();
        try
        {
            string validation = call.Query("fieldValidation");
            List<FieldProblem>? problems = validation == "Ignore" ? null : [];
            ReadOnlySpan<byte> json = body;
            DocumentNode? value = TryParseJson(body, problems);
            if (value is null)
            {
                YamlReader.CopyTo(new JsonWriter(converted), body);
                json = converted.Written;
            }

            AuditNotes.Of(call.Http)?.RecordPatch(json);
            value ??= DocumentNode.Parse(json, problems);
            List<string> duplicates = problems is null or [] ? [] : YamlReader.DuplicateKeys(body);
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
    private static DocumentNode? TryParseJson(ReadOnlySpan<byte> body, List<FieldProblem>? problems)
    {
        try
        {
            return body.TrimStart(" \t\r\n"u8).StartsWith((byte)'{')
                ? NormalizeNumbers(DocumentNode.Parse(body, problems))
                : null;
        }
        catch (ObjectFormatException exception) when (!exception.HasInvalidText)
        {
            // YAML in flow style begins with a brace, too.
            problems?.Clear();
            return null;
        }
    }

    /// <summary>In YAML, 1.0 and 1e0 are integers too. The value is changed in place.</summary>
    private static DocumentNode NormalizeNumbers(DocumentNode value)
    {
        switch (value)
        {
            case DocumentScalar { Kind: ScalarKind.Number, Text: var text }
                when text.AsSpan().ContainsAny('.', 'e', 'E'):
                double number = double.Parse(text, CultureInfo.InvariantCulture);
                return double.IsInteger(number)
                    ? new DocumentScalar(ScalarKind.Number, GoNumbers.InJson(number))
                    : value;
            case DocumentList list:
                for (int index = 0; index < list.Elements.Count; index++)
                {
                    list.Elements[index] = NormalizeNumbers(list.Elements[index]);
                }

                return list;
            case DocumentObject members:
                foreach ((string name, DocumentNode member) in members.Members)
                {
                    members.Members[name] = NormalizeNumbers(member);
                }

                return members;
            default:
                return value;
        }
    }
}
