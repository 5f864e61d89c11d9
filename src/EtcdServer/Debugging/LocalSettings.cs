using System.Text.Json;
using Keelson.EtcdServer.Logging;
using Keelson.Rpc;
using Keelson.StoreServer.Http;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Serving;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Debugging;

/// <summary>
/// What can be changed without a restart, for this member and until its next start: the level of the log, as etcd 3.4
/// had it (etcdhttp/base.go: logHandleFunc), and in the same way the quota.
/// </summary>
internal sealed class LocalSettings(ServedStore store, ILogger logger)
{
    private const string LogPath = "/config/local/log";
    private const string QuotaPath = "/config/local/quota";
    private const int BodyBytesMax = 1024;

    /// <summary>Null for other paths.</summary>
    public Task? TryHandle(HttpContext context) =>
        context.Request.Path.Value is LogPath or QuotaPath ? HandleAsync(context) : null;

    private async Task HandleAsync(HttpContext context)
    {
        if (!HttpMethods.IsPut(context.Request.Method))
        {
            await HttpResponseWriter.WriteNotAllowedAsync(context, HttpMethods.Put);
            return;
        }

        RpcStatus permission = await LocalAccess.AuthorizeAsync(store, context);
        if (!permission.IsOK)
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            await HttpResponseWriter.WriteAsync(
                context, "application/json", JsonMessage(permission.Message ?? ""));
            return;
        }

        string? error = context.Request.Path.Value == LogPath
            ? SetLevel(await ReadAsync(context, "Level"))
            : SetQuota(await ReadAsync(context, "Bytes"));
        if (error is null)
        {
            context.Response.StatusCode = StatusCodes.Status204NoContent;
            return;
        }

        context.Response.StatusCode = StatusCodes.Status400BadRequest;
        await HttpResponseWriter.WriteAsync(
            context, "application/json", JsonMessage(error));
    }

    private string? SetLevel(string? name)
    {
        if (name is null)
        {
            return "Invalid json body";
        }

        if (!LogLevels.TryParseOld(name, out LogLevel level))
        {
            return $"Invalid log level {name}";
        }

        if (logger is not JsonLineLogger lines)
        {
            return "the log belongs to the program around this server";
        }

        lines.Minimum = level;
        logger.ChangedLevel(LogLevels.NameOf(level));
        return null;
    }

    private string? SetQuota(string? text)
    {
        if (!long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long bytes))
        {
            return "expected {\"Bytes\": number} as --quota-backend-bytes takes it";
        }

        store.Quota.Bytes = StoreServer.Options.StoreServerOptions.ToQuota(bytes);
        logger.ChangedQuota(store.Quota.Bytes);
        return null;
    }

    /// <summary>The text of a field, whose name is matched as Go matches it; null if there is no such object.</summary>
    private static async Task<string?> ReadAsync(HttpContext context, string name)
    {
        var body = new byte[BodyBytesMax];
        int length = await context.Request.Body.ReadAtLeastAsync(
            body, body.Length, throwOnEndOfStream: false, context.RequestAborted);
        try
        {
            using var json = JsonDocument.Parse(body.AsMemory(0, length));
            return json.RootElement.ValueKind != JsonValueKind.Object ? null : json.RootElement.EnumerateObject()
                .Where(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
                .Select(static field => field.Value.ToString())
                .FirstOrDefault("");
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static byte[] JsonMessage(string message)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes))
        {
            json.WriteStartObject();
            json.WriteString("message", message);
            json.WriteEndObject();
        }

        return bytes.ToArray();
    }
}
