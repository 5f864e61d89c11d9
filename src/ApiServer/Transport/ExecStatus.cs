using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Transport;

/// <summary>
/// The last message of exec and attach, which says how the program ended (apiserver,
/// pkg/util/proxy/streamtranslator.go).
/// </summary>
internal static class ExecStatus
{
    /// <summary>Whether the bytes hold a whole JSON value, or can never become one.</summary>
    public static bool IsComplete(byte[] message)
    {
        var json = new Utf8JsonReader(message, isFinalBlock: false, default);
        try
        {
            return json.Read() && json.TrySkip();
        }
        catch (JsonException)
        {
            return true;
        }
    }

    /// <summary>Success and exit codes are passed on; any other failure becomes one of this server.</summary>
    public static byte[] OfNode(byte[] message)
    {
        // An empty status is a failure: the connection broke, and the output may be truncated.
        if (message.Length == 0)
        {
            return OfFailure("the node closed the connection before the program had ended");
        }

        try
        {
            JsonNode? status = JsonNode.Parse(message);
            return (string?)status?["status"] == "Success" || (string?)status?["reason"] == "NonZeroExitCode"
                ? message
                : OfFailure((string?)status?["message"] ?? "error stream protocol error: unknown error");
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return OfFailure($"error stream protocol error: {Encoding.UTF8.GetString(message)}");
        }
    }

    public static byte[] OfFailure(string why) => Encoding.UTF8.GetBytes(new JsonObject
    {
        ["metadata"] = new JsonObject(),
        ["status"] = "Failure",
        ["message"] = $"Internal error occurred: {why}",
        ["reason"] = "InternalError",
        ["details"] = new JsonObject { ["causes"] = new JsonArray(new JsonObject { ["message"] = why }) },
        ["code"] = 500,
    }.ToJsonString());
}
