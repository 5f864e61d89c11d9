namespace Keelson.Chaos.Kubernetes;

/// <summary>An object in a response.</summary>
/// <param name="Version">Its resourceVersion.</param>
/// <param name="Value">Unique to each write.</param>
internal sealed record SeenObject(string Name, long Version, string Value)
{
    public override string ToString() => $"{Name}={Value} at version {Version}";
}
