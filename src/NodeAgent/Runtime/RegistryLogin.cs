namespace Keelson.NodeAgent.Runtime;

/// <summary>Credentials for a registry: CRI's AuthConfig.</summary>
public sealed record RegistryLogin(string User, string Password)
{
    /// <summary>The URL of the only host that may get it; empty for the registry and all its mirrors.</summary>
    public string Server { get; init; } = "";

    /// <summary>Without the password.</summary>
    public override string ToString() => User;
}
