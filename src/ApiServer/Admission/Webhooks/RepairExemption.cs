using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>
/// The writes that are admitted if a webhook cannot be called, whatever its failure policy: those that the cluster's
/// own components need to stay alive and to bring the webhook's pods back. A webhook that responds decides on them as
/// on all others.
/// </summary>
internal sealed class RepairExemption(ObjectReader objects)
{
    private const string SystemNamespace = "kube-system";
    private const string Accounts = $"system:serviceaccount:{SystemNamespace}:";

    private static readonly HashSet<string> Components =
    [
        "system:kube-scheduler", "system:kube-controller-manager", $"{Accounts}node-controller",
        $"{Accounts}pod-garbage-collector", $"{Accounts}deployment-controller", $"{Accounts}replicaset-controller",
        $"{Accounts}daemon-set-controller", $"{Accounts}statefulset-controller", $"{Accounts}endpoint-controller",
        $"{Accounts}endpointslice-controller",
    ];

    public async ValueTask<bool> CoversAsync(AdmissionAttributes attributes, ServiceReference? service)
    {
        UserInfo user = attributes.Write.User;
        bool isNode = NodeUser.TryRead(user, out _);
        if (!isNode && !Components.Contains(user.Name))
        {
            return false;
        }

        KindDescription kind = attributes.Path.Kind.Description;
        string ns = attributes.Write.Namespace;
        bool isExemptNamespace = ns == SystemNamespace || ns == service?.Namespace;
        return (kind.Group, kind.Plural, attributes.Path.Subresource, attributes.Operation) switch
        {
            ("coordination.k8s.io", "leases", "", _) => ns is WellKnown.NodeLeaseNamespace or SystemNamespace,
            ("", "nodes", "status", _) => true,
            // Taints of nodes that have gone or come back.
            ("", "nodes", "", "UPDATE") => !isNode,
            ("", "pods", "", "CREATE") =>
                ns == SystemNamespace || (isExemptNamespace && await ServesAsync(attributes, service!)),
            ("", "pods", "", "DELETE") or ("", "pods", "binding" or "status", _) => isExemptNamespace,
            ("", "serviceaccounts", "token", _) or ("", "endpoints", "", _) => isExemptNamespace,
            ("discovery.k8s.io", "endpointslices", "", _) => isExemptNamespace,
            ("apps", "replicasets" or "controllerrevisions", "", _) or ("apps", _, "status", _) => isExemptNamespace,
            _ => false,
        };
    }

    /// <summary>Whether the new pod is one of the webhook's own.</summary>
    private async ValueTask<bool> ServesAsync(AdmissionAttributes attributes, ServiceReference service) =>
        attributes.Value is Pod { Metadata.Labels: { } labels }
        && await objects.ReadAsync(Service.Definition, service.Namespace, service.Name, attributes.Write.Cancellation)
            is { Value: Service { Spec.Selector: { Count: > 0 } selector } }
        && selector.All(pair => labels.GetValueOrDefault(pair.Key) == pair.Value);
}
