using System.Text;
using Keelson.Controllers.DaemonSets;
using Keelson.Controllers.History;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Tests.History;

/// <summary>
/// Goal: each template has one revision, the present one the highest number, and kubectl can read them.
/// </summary>
public sealed class ControllerRevisionsTests
{
    [TestCase("1", "1")]
    [TestCase("1 1", "1")]
    [TestCase("1 2 3", "1 2 3")]
    [TestCase("1 2 1", "2 3")]
    public void Templates_OneAfterTheOther_AreNumbered(string versions, string numbers)
    {
        var cluster = new ClusterModel();
        foreach (string version in versions.Split(' '))
        {
            cluster.Apply(
                new Plan { Writes = HistoryOf($"web:{version}", [.. cluster.All<ControllerRevision>()]).Writes });
        }

        Assert.That(
            string.Join(' ', cluster.All<ControllerRevision>().Select(static revision => revision.Revision).Order()),
            Is.EqualTo(numbers));
    }

    [Test]
    public void Data_IsAPatchWithSortedKeys() => Assert.That(
        RevisionData.Of(Samples.Template()).ToString(),
        Does.StartWith("""{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"app":"web"}},"spec":""")
            .And.Contain("""[{"image":"web:1","imagePullPolicy":"IfNotPresent","name":"main","resources":{},"""));

    [Test]
    public void Template_InOtherBytes_IsRecognised()
    {
        ControllerRevision theirs = Revision("web-theirs", """
            {"spec":{"template":{"$patch":"replace","metadata":{"creationTimestamp":null,"labels":{"app":"web"}},
            "spec":{"containers":[{"name":"main","image":"web:1"}]}}}}
            """);
        ControllerRevisions history = HistoryOf("web:1", [theirs]);
        Assert.That(history.Latest, Is.SameAs(theirs));
        Assert.That(history.Writes, Is.Empty);
    }

    [TestCase("[1]")]
    [TestCase("""{"spec":7}""")]
    [TestCase("{}")]
    public void Name_TakenByOtherData_CountsAsACollision(string data)
    {
        string name = HistoryOf("web:1", []).Latest.Metadata.Name;
        ControllerRevisions history = HistoryOf("web:1", [Revision(name, data)]);
        Assert.That(history.Collisions, Is.EqualTo(1));
        Assert.That(history.Writes.Single().Target.Metadata.Name, Is.Not.EqualTo(name));
    }

    private static DaemonSet Set(string image) => new()
    {
        Metadata = Samples.Meta("web"),
        Spec = new DaemonSetSpec { Selector = Samples.Selector(), Template = Samples.Template(image) },
    };

    private static ControllerRevision Revision(string name, string data) => new()
    {
        Metadata = Samples.Meta(name, Set("web:1")),
        Data = RawJson.Parse(Encoding.UTF8.GetBytes(data)),
        Revision = 1,
    };

    private static ControllerRevisions HistoryOf(string image, ControllerRevision[] all) => ControllerRevisions.Of(
        DaemonSetPlan.OwnerOf(Set(image)), all, name => Array.Find(all, revision => revision.Metadata.Name == name));
}
