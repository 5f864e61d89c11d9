using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Client.Yaml;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>Turns a past state into a document that <c>kubectl apply</c> takes.</summary>
internal static class PastManifest
{
    public const string NoSecrets = "the history has no values of Secrets: only a backup can bring one back";

    /// <summary>A custom object may have been stored in a version that is not served, and is then converted.</summary>
    /// <param name="kind">Null if the kind is not served.</param>
    public static async ValueTask<ApiResult<JsonObject>> ReadAsync(
        PastState state, ServedKind? kind, ServedKinds kinds, CancellationToken cancellation)
    {
        try
        {
            JsonObject value = Parse(state.Json.Span);
            if (kind?.Description is not { Custom: not null } custom
                || kinds.Find(custom.Group, $"{value["apiVersion"]}".Split('/')[^1], custom.Plural) is not null)
            {
                return value;
            }

            ApiResult<KubernetesObject> served = await kind.Codec.DecodeAsync(state.Json, default, cancellation);
            return served.IsOK
                ? Parse(RecordedContent.Of(StorageCodec.Encode(served.Value).Span, custom))
                : served.Error;
        }
        catch (Exception exception) when (exception is JsonException or ObjectFormatException)
        {
            return StatusErrors.Expired($"its content cannot be read: {exception.Message}");
        }
    }

    /// <summary>Both formats escape all characters that a terminal would act on, or hide.</summary>
    public static ApiResult<string> Write(JsonObject value, bool isYaml)
    {
        (PooledBuffer json, PooledBuffer yaml) = (new(), new());
        try
        {
            using (var writer = new Utf8JsonWriter(json, new() { MaxDepth = ChangePresenter.Parsing.MaxDepth }))
            {
                value.WriteTo(writer);
            }

            if (isYaml)
            {
                YamlWriter.Write(yaml, json.WrittenMemory);
            }

            return Encoding.UTF8.GetString(isYaml ? yaml.Written : json.Written);
        }
        catch (ObjectFormatException exception)
        {
            return StatusErrors.BadRequest($"it cannot be written as YAML, only as JSON: {exception.Message}");
        }
        finally
        {
            json.Release();
            yaml.Release();
        }
    }

    private static JsonObject Parse(ReadOnlySpan<byte> json) =>
        JsonNode.Parse(json, documentOptions: ChangePresenter.Parsing) as JsonObject
        ?? throw new JsonException("it is no object");
}
