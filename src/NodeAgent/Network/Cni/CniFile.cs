using System.Text.Json;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>Another program's network configuration in the runtime's folder.</summary>
internal sealed record CniFile(string Path, CniFileKind Kind)
{
    /// <summary>The plugin that connects the pods, such as "calico"; empty unless the file is a pod network.</summary>
    public string Type { get; init; } = "";

    /// <param name="ownName">The name of our own file.</param>
    public static CniFile Read(string path, string ownName)
    {
        try
        {
            string text =
                string.Concat(File.ReadAllText(path).Where(static character => !char.IsWhiteSpace(character)));
            bool Has(string part) => text.Contains(part, StringComparison.Ordinal);
            if (Has(ownName) || Has($"\"type\":\"{CniSettings.Type}\""))
            {
                return new CniFile(path, CniFileKind.Delegating);
            }

            return System.IO.Path.GetFileName(path).StartsWith("nerdctl-", StringComparison.Ordinal)
                || Has("\"nerdctlID\"") || Has("\"cni-podman") || FindType(text) is not { } type
                ? new CniFile(path, CniFileKind.Unrelated)
                : new CniFile(path, CniFileKind.PodNetwork) { Type = type };
        }
        catch (Exception exception) when (exception is JsonException or FileNotFoundException)
        {
            // The file may be half written, or a link to nothing.
            return new CniFile(path, CniFileKind.Unrelated);
        }
    }

    /// <summary>Null if the file connects no pods.</summary>
    private static string? FindType(string text)
    {
        using var document = JsonDocument.Parse(text);
        return FindType(document.RootElement);
    }

    private static string? FindType(JsonElement network) => network.ValueKind != JsonValueKind.Object ? null
        : network.TryGetProperty("plugins", out JsonElement plugins) && plugins.ValueKind == JsonValueKind.Array
            ? plugins.EnumerateArray().Select(FindType).FirstOrDefault(static found => found is not null)
        : network.TryGetProperty("type", out JsonElement type) && $"{type}" != LoopbackCommands.Type ? $"{type}"
        : null;
}
