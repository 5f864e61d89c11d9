using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/serviceaccount/strategy.go.</summary>
internal sealed class ServiceAccountStrategy : ObjectStrategy
{
    private const string EnforcedSecrets = "kubernetes.io/enforce-mountable-secrets";

    public ServiceAccountStrategy()
    {
        ReturnsDeleted = true;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request) =>
        KeepNames((ServiceAccount)value);

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before) =>
        KeepNames((ServiceAccount)value);

    public override IEnumerable<string> WarnOnCreate(KubernetesObject value) =>
        value.Metadata.Annotations?.ContainsKey(EnforcedSecrets) == true
            ? [$"metadata.annotations[{EnforcedSecrets}]: deprecated in v1.32+; prefer separate namespaces to isolate "
                + "access to mounted secrets"]
            : [];

    public override IEnumerable<string> WarnOnUpdate(KubernetesObject value, KubernetesObject before) =>
        WarnOnCreate(value).Except(WarnOnCreate(before));

    /// <summary>Keeps only the names: the other fields of the references have no meaning.</summary>
    private static void KeepNames(ServiceAccount account) =>
        account.Secrets = account.Secrets?.ConvertAll(static secret => new ObjectReference { Name = secret.Name });
}
