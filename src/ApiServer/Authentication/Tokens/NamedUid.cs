using System.Text.Json;

namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>An object in a token.</summary>
internal sealed record NamedUid(string Name, string Uid)
{
    private const string NameKey = "name";
    private const string UidKey = "uid";

    public Dictionary<string, object> Write() => new() { [NameKey] = Name, [UidKey] = Uid };

    /// <returns>Null if there is no such object.</returns>
    public static NamedUid? Read(JsonElement parent, string key) =>
        parent.TryGetProperty(key, out JsonElement value) && value.TryGetProperty(NameKey, out JsonElement name)
            ? new NamedUid(
                name.GetString() ?? "", value.TryGetProperty(UidKey, out JsonElement uid) ? uid.GetString() ?? "" : "")
            : null;
}
