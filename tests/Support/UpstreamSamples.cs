namespace Keelson.Support;

/// <summary>Kubernetes' own samples: an object of each kind with all fields, in JSON and protobuf.</summary>
public static class UpstreamSamples
{
    private const string Folder = "kubernetes-1.34-codec";

    /// <summary>Null if there is none.</summary>
    public static (byte[] Json, byte[] Protobuf)? Find(string group, string version, string kind) =>
        ReferenceFiles.Find($"{Folder}/{(group.Length == 0 ? "core" : group)}.{version}.{kind}.pb") is { } path
            ? (File.ReadAllBytes(Path.ChangeExtension(path, "json")), File.ReadAllBytes(path))
            : null;

    /// <summary>Skips the test if there is none.</summary>
    public static (byte[] Json, byte[] Protobuf) Require(string group, string version, string kind)
    {
        ReferenceFiles.Require(Folder);
        return Find(group, version, kind) ?? throw new IgnoreException($"Kubernetes' samples include no {kind}");
    }
}
