using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.RootCertificates;

/// <summary>
/// Gives every namespace a ConfigMap with the certificates by which its pods recognise the API server (kubernetes,
/// pkg/controller/certificates/rootcacertpublisher).
/// </summary>
internal sealed class RootCertificatePublisher : IController
{
    private const string Name = "kube-root-ca.crt";
    private const string File = "ca.crt";
    private const string DescriptionAnnotation = "kubernetes.io/description";

    private const string Description =
        "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the "
        + "internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of "
        + "Kubernetes clusters.";

    private readonly ILister<Namespace> _namespaces;
    private readonly ILister<ConfigMap> _maps;
    private readonly string _certificates;

    /// <param name="watches">What concerns the controller.</param>
    /// <param name="certificates">In PEM form.</param>
    public RootCertificatePublisher(Watches watches, string certificates)
    {
        _certificates = certificates;
        _namespaces = watches.Follow<Namespace>();
        _maps = watches.FollowNamed<ConfigMap>(Name, static map => [new ObjectKey("", map.Metadata.Namespace)]);
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _namespaces.Find("", key.Name) is { } ns
            ? Of(ns, _maps.Find(key.Name, Name), _certificates)
            : Plan.Nothing;

    public static Plan Of(Namespace ns, ConfigMap? map, string certificates)
    {
        if (ns.Status.Phase != "Active"
            || (map?.Data is { Count: 1 } data && data.GetValueOrDefault(File) == certificates))
        {
            return Plan.Nothing;
        }

        ConfigMap wanted = map?.Clone() ?? new ConfigMap
        {
            Metadata = new ObjectMeta { Name = Name, Namespace = ns.Metadata.Name },
        };
        (wanted.Metadata.Annotations ??= [])[DescriptionAnnotation] = Description;
        wanted.Data = new Dictionary<string, string> { [File] = certificates };
        return new Plan { Writes = [map is null ? new Write.Create(wanted) : new Write.Update(wanted)] };
    }
}
