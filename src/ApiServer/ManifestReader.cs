using Keelson.ApiServer.Serializers;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Keelson.Objects.Rules;
using Keelson.Validation.Pods;

namespace Keelson.ApiServer;

/// <summary>Reads objects from files that people write.</summary>
public static class ManifestReader
{
    /// <param name="kind">The kind that the file must have.</param>
    /// <param name="text">YAML or JSON; only the first document counts.</param>
    /// <exception cref="ObjectFormatException">The text is invalid, or describes another kind.</exception>
    public static KubernetesObject Read(KindDescription kind, ReadOnlySpan<byte> text)
    {
        var json = new PooledBuffer();
        try
        {
            YamlReader.CopyTo(new JsonWriter(json), text);
            var type = TypeMeta.Read(json.Written);
            return type.Kind == kind.Name && type.ApiVersion == kind.ApiVersion
                ? (KubernetesObject)ObjectJson.Read(kind, json.Written)
                : throw new ObjectFormatException($"expected {kind}, found {type.ApiVersion} {type.Kind}");
        }
        finally
        {
            json.Release();
        }
    }

    /// <summary>Reads a pod that no API server will check before it runs.</summary>
    /// <exception cref="ObjectFormatException">The text describes no pod, or one that breaks the rules.</exception>
    public static Pod ReadValidPod(ReadOnlySpan<byte> text)
    {
        var pod = (Pod)Read(Pod.Definition, text);
        Pod complete = pod.Clone();
        complete.Metadata.Namespace = pod.Metadata.Namespace.Length > 0 ? pod.Metadata.Namespace : "default";
        ObjectDefaults.Apply(complete);
        // The cluster's version is not known here, and a pod that ran before an upgrade has to go on.
        var tolerated = new FieldFaults();
        InitResizeRules.Check(complete, before: null, tolerated);
        string[] errors =
        [
            .. KindRules.Check(complete, before: null, Names.FaultsOfSubdomain)
                .Except(tolerated.All)
                .Select(static error => $"{error.Field}: {error.Message}"),
        ];
        return errors.Length > 0 ? throw new ObjectFormatException($"invalid pod: {string.Join(", ", errors)}") : pod;
    }
}
