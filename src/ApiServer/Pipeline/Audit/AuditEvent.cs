using System.Buffers;
using System.Net;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Requests;
using Keelson.Base.Net;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>
/// Writes an Event of audit.k8s.io/v1 (apiserver, pkg/apis/audit/v1/types.go and pkg/audit/request.go).
/// </summary>
internal static class AuditEvent
{
    /// <summary>
    /// A larger body is left out, and an annotation says so. Every object that can be stored is smaller.
    /// </summary>
    public const int BodyBytesMax = 4 << 20;

    private const int AgentLengthMax = 1024;

    private static readonly JsonWriterOptions WriterOptions =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonDocumentOptions ReaderOptions = new() { MaxDepth = 1000 };

    /// <summary>One line of JSON, with its line break.</summary>
    public static byte[] Of(AuditedRequest request, AuditStage stage, DateTimeOffset now, bool omitsManagedFields)
    {
        var line = new ArrayBufferWriter<byte>(1024);
        using (var json = new Utf8JsonWriter(line, WriterOptions))
        {
            json.WriteStartObject();
            json.WriteString("kind", "Event");
            json.WriteString("apiVersion", AuditPolicy.Version);
            json.WriteString("level", $"{request.Level}");
            json.WriteString("auditID", request.Http.Response.Headers[AuditId.Header]);
            json.WriteString("stage", $"{stage}");
            WriteRequest(json, request);
            WriteStatus(json, request);
            bool isWhole = WriteBody(json, "requestObject", request.Notes.Request, omitsManagedFields)
                & WriteBody(json, "responseObject", request.Notes.Response, omitsManagedFields);
            json.WriteString("requestReceivedTimestamp", Rfc3339.InMicroseconds(request.Received));
            json.WriteString("stageTimestamp", Rfc3339.InMicroseconds(now));
            WriteAnnotations(
                json, request.Notes.Annotations.Union(isWhole ? [] : [new(AuditNotes.TruncatedKey, "true")]));
            json.WriteEndObject();
        }

        return [.. line.WrittenSpan, (byte)'\n'];
    }

    private static void WriteRequest(Utf8JsonWriter json, AuditedRequest request)
    {
        HttpRequest http = request.Http.Request;
        json.WriteString("requestURI", $"{http.Path.ToUriComponent()}{http.QueryString.ToUriComponent()}");
        json.WriteString("verb", request.Info.Verb);
        WriteUser(json, "user", request.User ?? new UserInfo("", []));
        if (request.Impersonated is { } other)
        {
            WriteUser(json, "impersonatedUser", other);
        }

        if (request.Impersonated?.ImpersonationConstraint is { } constraint)
        {
            json.WriteStartObject("authenticationMetadata");
            json.WriteString("impersonationConstraint", constraint);
            json.WriteEndObject();
        }

        WriteTexts(json, "sourceIPs", SourcesOf(request.Http));
        string agent = http.Headers.UserAgent.ToString();
        WriteText(json, "userAgent", agent.Length > AgentLengthMax ? $"{agent[..AgentLengthMax]}...TRUNCATED" : agent);
        if (request.Info is { IsResource: true } info)
        {
            (string name, string uid, string version) = request.Notes.Sent;
            json.WriteStartObject("objectRef");
            WriteText(json, "resource", info.Resource);
            WriteText(json, "namespace", info.Namespace);
            WriteText(json, "name", info.Name.Length > 0 ? info.Name : name);
            WriteText(json, "uid", uid);
            WriteText(json, "apiGroup", info.Group);
            WriteText(json, "apiVersion", info.Version);
            WriteText(json, "resourceVersion", version);
            WriteText(json, "subresource", info.Subresource);
            json.WriteEndObject();
        }
    }

    /// <summary>
    /// Only the last is certain; any client can claim those before it (apimachinery, pkg/util/net/http.go).
    /// </summary>
    private static List<string> SourcesOf(HttpContext http)
    {
        static string TextOf(IPAddress address) => $"{address.Unmapped()}";

        IHeaderDictionary headers = http.Request.Headers;
        List<string> all =
        [
            .. $"{headers["X-Forwarded-For"]},{headers["X-Real-Ip"]}".Split(',', StringSplitOptions.TrimEntries)
                .Select(static text => IPText.TryParse(text, out IPAddress? address) ? address : null)
                .OfType<IPAddress>().Select(TextOf).Distinct(),
        ];
        // Clients in this process have no address.
        string own = TextOf(http.Connection.RemoteIpAddress ?? IPAddress.Loopback);
        return all is [.., var last] && last == own ? all : [.. all, own];
    }

    private static void WriteUser(Utf8JsonWriter json, string name, UserInfo user)
    {
        json.WriteStartObject(name);
        WriteText(json, "username", user.Name);
        WriteText(json, "uid", user.Uid);
        WriteTexts(json, "groups", user.Groups);
        if (user.Extra.Count > 0)
        {
            json.WriteStartObject("extra");
            foreach ((string key, List<string> values) in user.Extra)
            {
                WriteTexts(json, key, values);
            }

            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private static void WriteStatus(Utf8JsonWriter json, AuditedRequest request)
    {
        if (request.Code != 0)
        {
            Status status = request.Notes.Status?.Clone() ?? new Status();
            status.Code = request.Code;
            // The refusal of a write may quote what was sent.
            if (request is { IsSecret: true, Info.Verb: "create" or "update" or "patch" })
            {
                (status.Message, status.Details) = ("", null);
            }

            var text = new PooledBuffer();
            Status.WriteJson(new JsonWriter(text), status);
            json.WritePropertyName("responseStatus");
            json.WriteRawValue(text.Written, skipInputValidation: true);
            text.Release();
        }
    }

    /// <summary>False if the body was left out. It is parsed, as a client's patch may be anything.</summary>
    private static bool WriteBody(Utf8JsonWriter json, string name, byte[]? body, bool omitsManagedFields)
    {
        if (body is null or { Length: > BodyBytesMax })
        {
            return body is null;
        }

        try
        {
            JsonNode? value = JsonNode.Parse(body, documentOptions: ReaderOptions);
            if (omitsManagedFields && value is JsonObject whole)
            {
                foreach (JsonObject item in (whole["items"] as JsonArray ?? []).OfType<JsonObject>().Append(whole))
                {
                    (item["metadata"] as JsonObject)?.Remove("managedFields");
                }
            }

            var text = new ArrayBufferWriter<byte>();
            using (var copy = new Utf8JsonWriter(text, WriterOptions))
            {
                (value ?? new JsonObject()).WriteTo(copy);
            }

            json.WritePropertyName(name);
            json.WriteRawValue(text.WrittenSpan, skipInputValidation: true);
            return true;
        }
        catch (Exception exception) when (exception is JsonException or ArgumentException or InvalidOperationException)
        {
            return false;
        }
    }

    private static void WriteAnnotations(Utf8JsonWriter json, IEnumerable<KeyValuePair<string, string>> annotations)
    {
        KeyValuePair<string, string>[] all = [.. annotations.OrderBy(static pair => pair.Key, StringComparer.Ordinal)];
        if (all.Length > 0)
        {
            json.WriteStartObject("annotations");
            Array.ForEach(all, pair => json.WriteString(pair.Key, pair.Value));
            json.WriteEndObject();
        }
    }

    private static void WriteText(Utf8JsonWriter json, string name, string text)
    {
        if (text.Length > 0)
        {
            json.WriteString(name, text);
        }
    }

    private static void WriteTexts(Utf8JsonWriter json, string name, IReadOnlyList<string> texts)
    {
        if (texts.Count > 0)
        {
            json.WriteStartArray(name);
            foreach (string text in texts)
            {
                json.WriteStringValue(text);
            }

            json.WriteEndArray();
        }
    }
}
