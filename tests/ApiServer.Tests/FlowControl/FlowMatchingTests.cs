using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.FlowControl;
using Keelson.ApiServer.Requests;
using Keelson.Objects.FlowcontrolV1;
using Keelson.Validation.Cluster;

namespace Keelson.ApiServer.Tests.FlowControl;

/// <summary>Goal: each request gets the schema that kube-apiserver gives it.</summary>
public sealed class FlowMatchingTests
{
    private const string Lease = "/apis/coordination.k8s.io/v1/namespaces/a/leases/b";

    [TestCase("ann", "system:masters", "GET /api/v1/pods", "exempt")]
    [TestCase("ann", "", "GET /readyz/etcd", "probes")]
    [TestCase("ann", "", "GET /readyzz", "global-default")]
    [TestCase("ann", "", $"PUT {Lease}", "global-default")]
    [TestCase("system:kube-scheduler", "", $"PUT {Lease}", "system-leader-election")]
    [TestCase("system:kube-scheduler", "", $"DELETE {Lease}", "kube-scheduler")]
    [TestCase("system:serviceaccount:kube-system:a", "", $"GET {Lease}", "system-leader-election")]
    [TestCase("system:serviceaccount:kube-system:a", "", "GET /apis", "kube-system-service-accounts")]
    [TestCase("system:serviceaccount:kube-system-2:a", "", $"GET {Lease}", "service-accounts")]
    [TestCase("system:node:a", "system:nodes", "PATCH /api/v1/nodes/a/status", "system-node-high")]
    [TestCase("system:node:a", "system:nodes", "GET /api/v1/nodes/a/proxy", "system-nodes")]
    [TestCase("system:node:a", "system:nodes", $"PATCH {Lease}", "system-node-high")]
    [TestCase("system:node:a", "system:nodes", "GET /apis/coordination.k8s.io/v1/leases", "system-nodes")]
    public void Request_WithTheDefaultSchemas(string name, string group, string request, string expected)
    {
        UserInfo user = KnownUser.Of(name, [group]).User;
        RequestInfo info = RequestPath.Read(request.Split(' ')[0], request.Split(' ')[1], isWatch: false);
        FlowSchema first = DefaultFlows.Schemas.First(schema => FlowMatching.Matches(schema.Spec, user, info));
        Assert.That(first.Metadata.Name, Is.EqualTo(expected));
    }
}
