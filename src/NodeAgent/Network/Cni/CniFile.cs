using System.Text.Json;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>Another program's network configuration in the runtime's folder.</summary>
internal sealed record CniFile(string Path, CniFileKind Kind)
{
    /// <param name="ownName">The name of our own file.</param>
    public static CniFile Read(string path, string ownName)
    {
        try
        {
            string text =
                string.Concat(File.ReadAllText(path).Where(static character => !char.IsWhiteSpace(character)));
            bool Has(string part) => text.Contains(part, StringComparison.Ordinal);
            return new CniFile(
                path,
                Has(ownName) || Has($"\"type\":\"{CniSettings.Type}\"") ? CniFileKind.Delegating
                : System.IO.Path.GetFileName(path).StartsWith("nerdctl-", StringComparison.Ordinal)
                    || Has("\"nerdctlID\"") || Has("\"cni-podman") || !ConnectsPods(text) ? CniFileKind.Unrelated
                : CniFileKind.PodNetwork);
        }
        catch (Exception exception) when (exception is JsonException or FileNotFoundException)
        {
            // The file may be half written, or a link to nothing.
            return new CniFile(path, CniFileKind.Unrelated);
        }
    }

    private static bool ConnectsPods(string text)
    {
        using var document = JsonDocument.Parse(text);
        return ConnectsPods(document.RootElement);
    }

    private static bool ConnectsPods(JsonElement network) => network.ValueKind == JsonValueKind.Object
        && (network.TryGetProperty("plugins", out JsonElement plugins) && plugins.ValueKind == JsonValueKind.Array
            ? plugins.EnumerateArray().Any(ConnectsPods)
            : network.TryGetProperty("type", out JsonElement type) && $"{type}" != LoopbackCommands.Type);
}
