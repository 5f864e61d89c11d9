using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/secret/strategy.go.</summary>
internal sealed class SecretStrategy : ObjectStrategy
{
    /// <summary>An update without a type keeps it.</summary>
    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        var secret = (Secret)value;
        if (secret.Type.Length == 0)
        {
            secret.Type = ((Secret)before).Type;
        }
    }

    public override IEnumerable<string> Warn(KubernetesObject value, FeatureSet features)
    {
        if (value is Secret { Type: "kubernetes.io/tls", Data: { } data }
            && data.TryGetValue("tls.crt", out byte[]? certificate) && data.TryGetValue("tls.key", out byte[]? key)
            && KeyPairs.Validate(certificate, key) is { } error)
        {
            yield return error;
        }
    }
}
