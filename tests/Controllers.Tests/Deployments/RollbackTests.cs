using Keelson.Controllers.Deployments;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Tests.Deployments;

/// <summary>Goal: the annotation for a rollback restores a revision's template and annotations, once.</summary>
public sealed class RollbackTests
{
    private const string History = "first 0/0, second 0/0, new 3/3";

    [TestCase(History, "1", "web:first", "first", "DeploymentRollback")]
    [TestCase(History, "0", "web:second", "second", "DeploymentRollback")]
    [TestCase(History, "3", "web:1", "new", "DeploymentRollbackTemplateUnchanged")]
    [TestCase(History, "9", "web:1", "new", "DeploymentRollbackRevisionNotFound")]
    [TestCase("new 3/3", "0", "web:1", "new", "DeploymentRollbackRevisionNotFound")]
    public void Annotation_IsCarriedOut_AndRemoved(
        string sets, string revision, string image, string annotation, string reason)
    {
        Write write = Ask(sets, revision).Plan().Writes.Single();
        var after = (Deployment)write.Target;
        Assert.That((after.Spec.Template.Spec.Containers![0].Image, write.Done!.Reason), Is.EqualTo((image, reason)));
        Assert.That(after.Metadata.Annotations!.Keys, Is.EqualTo([annotation]));
        Assert.That(after.Spec.Template.Metadata.Labels, Does.Not.ContainKey(Templates.HashLabel));
    }

    [Test]
    public void PausedDeployment_IsNotRolledBack()
    {
        Fleet fleet = Ask(History, "1");
        fleet.Deployment.Spec.Paused = true;
        Assert.That(fleet.Changes(), Is.Empty);
    }

    private static Fleet Ask(string sets, string revision)
    {
        var fleet = new Fleet(Samples.Deployment(3), sets);
        fleet.Deployment.Metadata.Annotations = new() { [DeploymentAnnotations.RollbackTo] = revision, ["new"] = "" };
        foreach (ReplicaSet set in fleet.Sets)
        {
            set.Metadata.Annotations![set.Metadata.Name] = "";
            set.Spec.Template.Metadata.Labels![Templates.HashLabel] = set.Metadata.Name;
        }

        return fleet;
    }
}
