using System.Text.Json;

namespace Keelson.StoreServer.Logging;

/// <summary>--log-rotation-config-json: when a log file is rotated, and which old ones are kept.</summary>
/// <param name="Megabytes">The size of a file.</param>
/// <param name="Days">How long rotated files stay; 0 for ever.</param>
/// <param name="Backups">How many rotated files stay; 0 for all.</param>
/// <param name="HasLocalTime">Whether their names have the local time.</param>
/// <param name="IsCompressed">Whether they are compressed.</param>
public sealed record LogRotation(int Megabytes, int Days, int Backups, bool HasLocalTime, bool IsCompressed)
{
    /// <summary>etcd's default (3.5, embed/config.go: DefaultLogRotationConfig).</summary>
    public const string Default =
        """{"maxsize":100,"maxage":0,"maxbackups":0,"localtime":false,"compress":false}""";

    private const int MegabytesDefault = 100;

    /// <summary>Null if the text is invalid; the error then has etcd's message.</summary>
    public static LogRotation? Parse(string text, out string fault)
    {
        fault = "";
        try
        {
            using JsonDocument json = JsonDocument.Parse(text);
            int size = Number(json, "maxsize");
            return new LogRotation(
                size > 0 ? size : MegabytesDefault, Number(json, "maxage"), Number(json, "maxbackups"),
                ReadBoolean(json, "localtime"), ReadBoolean(json, "compress"));
        }
        catch (JsonException exception)
        {
            fault = $"improperly formatted log rotation config: {exception.Message}";
        }
        catch (Exception exception) when (exception is InvalidOperationException or FormatException)
        {
            fault = $"invalid log rotation config: {exception.Message}";
        }

        return null;
    }

    private static int Number(JsonDocument json, string name) =>
        json.RootElement.TryGetProperty(name, out JsonElement value) ? value.GetInt32() : 0;

    private static bool ReadBoolean(JsonDocument json, string name) =>
        json.RootElement.TryGetProperty(name, out JsonElement value) && value.GetBoolean();
}
