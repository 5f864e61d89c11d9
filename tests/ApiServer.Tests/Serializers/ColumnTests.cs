using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Base.Codec;
using Keelson.Objects;
using Keelson.Objects.Columns;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Tests.Serializers;

/// <summary>
/// Goal: <c>kubectl get</c> shows the same columns and cells as with Kubernetes 1.34 (kubernetes,
/// pkg/printers/internalversion). A star marks columns of <c>-o wide</c>.
/// </summary>
public sealed class ColumnTests
{
    private const string Workload = "Containers*, Images*, Selector*";

    [TestCase("v1 Pod", "Name, Ready, Status, Restarts, Age, IP*, Node*, Nominated Node*, Readiness Gates*")]
    [TestCase("v1 PodTemplate", "Name, Containers, Images, Pod Labels")]
    [TestCase("v1 ReplicationController", $"Name, Desired, Current, Ready, Age, {Workload}")]
    [TestCase("v1 Service", "Name, Type, Cluster-IP, External-IP, Port(s), Age, Selector*")]
    [TestCase("v1 Endpoints", "Name, Endpoints, Age")]
    [TestCase("v1 Node", "Name, Status, Roles, Age, Version, Internal-IP*, External-IP*, OS-Image*, Kernel-Version*, "
        + "Container-Runtime*")]
    [TestCase("v1 Event", "Last Seen, Type, Reason, Object, Subobject*, Source*, Message, First Seen*, Count*, Name*")]
    [TestCase("events.k8s.io/v1 Event",
        "Last Seen, Type, Reason, Object, Subobject*, Source*, Message, First Seen*, Count*, Name*")]
    [TestCase("v1 Namespace", "Name, Status, Age")]
    [TestCase("v1 Secret", "Name, Type, Data, Age")]
    [TestCase("v1 ConfigMap", "Name, Data, Age")]
    [TestCase("v1 ServiceAccount", "Name, Secrets, Age")]
    [TestCase("v1 PersistentVolume", "Name, Capacity, Access Modes, Reclaim Policy, Status, Claim, StorageClass, "
        + "VolumeAttributesClass, Reason, Age, VolumeMode*")]
    [TestCase("v1 PersistentVolumeClaim", "Name, Status, Volume, Capacity, Access Modes, StorageClass, "
        + "VolumeAttributesClass, Age, VolumeMode*")]
    [TestCase("v1 ResourceQuota", "Name, Request, Limit, Age")]
    [TestCase("v1 ComponentStatus", "Name, Status, Message, Error")]
    [TestCase("v1 LimitRange", "Name, Created At")]
    [TestCase("apps/v1 Deployment", $"Name, Ready, Up-to-date, Available, Age, {Workload}")]
    [TestCase("apps/v1 ReplicaSet", $"Name, Desired, Current, Ready, Age, {Workload}")]
    [TestCase("apps/v1 StatefulSet", "Name, Ready, Age, Containers*, Images*")]
    [TestCase("apps/v1 DaemonSet",
        $"Name, Desired, Current, Ready, Up-to-date, Available, Node Selector, Age, {Workload}")]
    [TestCase("apps/v1 ControllerRevision", "Name, Controller, Revision, Age")]
    [TestCase("batch/v1 Job", $"Name, Status, Completions, Duration, Age, {Workload}")]
    [TestCase("batch/v1 CronJob",
        $"Name, Schedule, Timezone, Suspend, Active, Last Schedule, Age, {Workload}")]
    [TestCase("autoscaling/v1 HorizontalPodAutoscaler", "Name, Reference, Targets, MinPods, MaxPods, Replicas, Age")]
    [TestCase("autoscaling/v2 HorizontalPodAutoscaler", "Name, Reference, Targets, MinPods, MaxPods, Replicas, Age")]
    [TestCase("autoscaling/v1 Scale", "Name, Desired, Available, Age")]
    [TestCase("policy/v1 PodDisruptionBudget", "Name, Min Available, Max Unavailable, Allowed Disruptions, Age")]
    [TestCase("networking.k8s.io/v1 Ingress", "Name, Class, Hosts, Address, Ports, Age")]
    [TestCase("networking.k8s.io/v1 IngressClass", "Name, Controller, Parameters, Age")]
    [TestCase("networking.k8s.io/v1 NetworkPolicy", "Name, Pod-Selector, Age")]
    [TestCase("networking.k8s.io/v1 IPAddress", "Name, ParentRef")]
    [TestCase("networking.k8s.io/v1 ServiceCIDR", "Name, CIDRs, Age")]
    [TestCase("discovery.k8s.io/v1 EndpointSlice", "Name, AddressType, Ports, Endpoints, Age")]
    [TestCase("rbac.authorization.k8s.io/v1 RoleBinding", "Name, Role, Age, Users*, Groups*, ServiceAccounts*")]
    [TestCase("rbac.authorization.k8s.io/v1 ClusterRoleBinding", "Name, Role, Age, Users*, Groups*, ServiceAccounts*")]
    [TestCase("rbac.authorization.k8s.io/v1 Role", "Name, Created At")]
    [TestCase("certificates.k8s.io/v1 CertificateSigningRequest",
        "Name, Age, SignerName, Requestor, RequestedDuration, Condition")]
    [TestCase("coordination.k8s.io/v1 Lease", "Name, Holder, Age")]
    [TestCase("scheduling.k8s.io/v1 PriorityClass", "Name, Value, Global-Default, Age, PreemptionPolicy")]
    [TestCase("node.k8s.io/v1 RuntimeClass", "Name, Handler, Age")]
    [TestCase("storage.k8s.io/v1 StorageClass",
        "Name, Provisioner, ReclaimPolicy, VolumeBindingMode, AllowVolumeExpansion, Age")]
    [TestCase("storage.k8s.io/v1 VolumeAttributesClass", "Name, DriverName, Age")]
    [TestCase("storage.k8s.io/v1 VolumeAttachment", "Name, Attacher, PV, Node, Attached, Age")]
    [TestCase("storage.k8s.io/v1 CSIDriver", "Name, AttachRequired, PodInfoOnMount, StorageCapacity, TokenRequests, "
        + "RequiresRepublish, Modes, Age")]
    [TestCase("storage.k8s.io/v1 CSINode", "Name, Drivers, Age")]
    [TestCase("storage.k8s.io/v1 CSIStorageCapacity", "Name, Created At")]
    [TestCase("admissionregistration.k8s.io/v1 MutatingWebhookConfiguration", "Name, Webhooks, Age")]
    [TestCase("admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration", "Name, Webhooks, Age")]
    [TestCase("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy", "Name, Validations, ParamKind, Age")]
    [TestCase("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding", "Name, PolicyName, ParamRef, Age")]
    [TestCase("flowcontrol.apiserver.k8s.io/v1 FlowSchema",
        "Name, PriorityLevel, MatchingPrecedence, DistinguisherMethod, Age, MissingPL")]
    [TestCase("flowcontrol.apiserver.k8s.io/v1 PriorityLevelConfiguration",
        "Name, Type, NominalConcurrencyShares, Queues, HandSize, QueueLengthLimit, Age")]
    [TestCase("apiregistration.k8s.io/v1 APIService", "Name, Service, Available, Age")]
    [TestCase("resource.k8s.io/v1 DeviceClass", "Name, Age")]
    [TestCase("resource.k8s.io/v1 ResourceClaim", "Name, State, Age")]
    [TestCase("resource.k8s.io/v1 ResourceClaimTemplate", "Name, Age")]
    [TestCase("resource.k8s.io/v1 ResourceSlice", "Name, Node, Driver, Pool, Age")]
    public void Definitions_OfKind_AreTheColumnsThatKubectlShows(string kind, string expected)
    {
        IEnumerable<string> names = TestObjects.Kind(kind).Description.Columns.Select(
            column => column.IsWide ? $"{column.Name}*" : column.Name);
        Assert.That(string.Join(", ", names), Is.EqualTo(expected));
    }

    /// <summary>An empty object of each kind: every optional field is missing.</summary>
    [Test]
    public void WriteCells_EmptyObject_FillsEveryColumn([ValueSource(nameof(StoredKinds))] string kind)
    {
        int count = TestObjects.Kind(kind).Description.Columns.Count;
        Assert.That(Cells(TestObjects.Store(kind, "{}")).Count, Is.EqualTo(count));
    }

    [TestCaseSource(typeof(PrintedRows), nameof(PrintedRows.All))]
    public void WriteCells_Object_AreWhatKubectlShows(string kind, string json, string expected) =>
        Assert.That(Row(TestObjects.Store(kind, json)), Is.EqualTo(expected));

    internal static string Row(StoredObject value) => string.Join(" | ", Cells(value).Select(cell => cell!.ToString()));

    private static IEnumerable<string> StoredKinds() =>
        Scheme.Kinds.Where(kind => kind.Plural.Length > 0).Select(kind => kind.ToString());

    private static JsonArray Cells(StoredObject value)
    {
        var output = new PooledBuffer();
        var json = new JsonWriter(output);
        json.BeginArray();
        value.DecodeForTable().WriteCells(new TableRow(json, TestObjects.Now));
        json.EndArray();
        return JsonNode.Parse(output.Written)!.AsArray();
    }
}
