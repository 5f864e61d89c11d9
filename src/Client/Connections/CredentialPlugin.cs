namespace Keelson.Client.Connections;

/// <summary>A program that prints credentials (client.authentication.k8s.io).</summary>
/// <param name="ApiVersion">The form of what it prints.</param>
internal sealed record CredentialPlugin(string Command, string ApiVersion)
{
    public IReadOnlyList<string> Arguments { get; init; } = [];

    public IReadOnlyList<(string Name, string Value)> Environment { get; init; } = [];

    /// <summary>Tells people how to get the program if it is missing.</summary>
    public string InstallHint { get; init; } = "";

    /// <summary>Whether the plugin gets the terminal: "Never", "IfAvailable" or "Always".</summary>
    public string InteractiveMode { get; init; } = "IfAvailable";

    /// <summary>The cluster information passed to the plugin, as JSON; empty if it does not ask for that.</summary>
    public string Cluster { get; init; } = "";
}
