using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.ApiServer.WatchCache;
using Keelson.Base.Codec;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>
/// Goal: field selectors support the fields of Kubernetes 1.34 (kubernetes, pkg/registry: ToSelectableFields of each
/// kind; pkg/apis/events/v1/conversion.go).
/// </summary>
public sealed class SelectableFieldTests
{
    private const string Event = """
        "involvedObject":{"kind":"Pod","namespace":"n","name":"p","uid":"u","apiVersion":"v1","resourceVersion":"5",
        "fieldPath":"spec"},"reason":"Late","type":"Warning","source":{"component":"old"},"reportingComponent":"new"
        """;

    private static readonly ServedKind Core = TestObjects.Kind("v1 Event");
    private static readonly ServedKind Shown = new EventView(Core).Served;

    [TestCase("v1 Pod", """ "spec":{"nodeName":"n","restartPolicy":"Never","hostNetwork":true} """,
        "spec.nodeName=n,spec.restartPolicy=Never,spec.hostNetwork=true,spec.schedulerName=")]
    [TestCase("v1 Pod", """ "spec":{"schedulerName":"s","serviceAccountName":"a"} """,
        "spec.schedulerName=s,spec.serviceAccountName=a,spec.hostNetwork=false")]
    [TestCase("v1 Pod", """ "status":{"phase":"Running","podIP":"10.0.0.1","nominatedNodeName":"m"} """,
        "status.phase=Running,status.podIP=10.0.0.1,status.nominatedNodeName=m")]
    [TestCase("v1 Node", "{}", "spec.unschedulable=false")]
    [TestCase("v1 Namespace", """ "status":{"phase":"Active"} """, "status.phase=Active")]
    [TestCase("v1 Secret", """ "type":"Opaque" """, "type=Opaque")]
    [TestCase("v1 Service", """ "spec":{"clusterIP":"None","type":"ClusterIP"} """,
        "spec.clusterIP=None,spec.type=ClusterIP")]
    [TestCase("v1 ReplicationController", "{}", "status.replicas=0")]
    [TestCase("resource.k8s.io/v1 ResourceSlice", """ "spec":{"driver":"d","nodeName":"n"} """,
        "spec.driver=d,spec.nodeName=n")]
    [TestCase("batch/v1 Job", """ "status":{"succeeded":2} """, "status.successful=2")]
    [TestCase("batch/v1 Job", "{}", "status.successful=0")]
    [TestCase("certificates.k8s.io/v1 CertificateSigningRequest", """ "spec":{"signerName":"s"} """,
        "spec.signerName=s")]
    [TestCase("v1 Event", Event,
        "involvedObject.kind=Pod,involvedObject.namespace=n,involvedObject.name=p,involvedObject.uid=u,"
        + "involvedObject.apiVersion=v1,involvedObject.resourceVersion=5,involvedObject.fieldPath=spec")]
    [TestCase("v1 Event", Event, "reason=Late,type=Warning,source=old,reportingComponent=new")]
    [TestCase("v1 Event", """ "reportingComponent":"new" """, "source=new")]
    public void Selector_OfWhatTheObjectSays_Matches(string kind, string json, string selector) =>
        Assert.That(Matches(TestObjects.Store(kind, json), selector), Is.True);

    [Test]
    public void Selector_OfAnEventInItsOwnGroup_HasTheNamesOfThatGroup([Values] bool isProtobuf)
    {
        StoredObject stored = TestObjects.Store("v1 Event", Event) with { Kind = Shown };
        if (isProtobuf)
        {
            var output = new ProtoBuffer();
            ObjectProtobuf.Write(output, (stored with { Kind = Core }).Decode());
            stored = stored with { Value = output.Written.ToArray() };
        }

        Assert.That(
            Matches(stored, "regarding.kind=Pod,regarding.namespace=n,regarding.name=p,regarding.uid=u,"
                + "regarding.apiVersion=v1,regarding.resourceVersion=5,regarding.fieldPath=spec,"
                + "reason=Late,type=Warning,reportingController=new"),
            Is.True);
    }

    [TestCase("v1 Pod", "spec.priority=1")]
    [TestCase("v1 Node", "metadata.namespace=default")]
    [TestCase("events.k8s.io/v1 Event", "reportingComponent=new")]
    public void Selector_OfAnotherField_IsRefused(string kind, string selector) =>
        Assert.That(
            () => SelectionPredicate.Parse(TestObjects.Kind(kind).Description, "", selector),
            Throws.TypeOf<FormatException>().With.Message.StartsWith("field label not supported"));

    [Test]
    public void Selector_OfAKindThatHasNoFields_SaysWhichThereAre() => Assert.That(
        () => SelectionPredicate.Parse(TestObjects.Kind("apps/v1 ReplicaSet").Description, "", "status.replicas=3"),
        Throws.TypeOf<FormatException>().With.Message.EqualTo(
            "\"status.replicas\" is not a known field selector: only \"metadata.name\", \"metadata.namespace\""));

    private static bool Matches(StoredObject value, string selector)
    {
        KindDescription kind = value.Kind.Description;
        return SelectionPredicate.Parse(kind, "", selector)
            .Matches(new AttributesReader(kind).Read("/registry/x/n/web", value));
    }
}
