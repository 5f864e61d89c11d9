using Keelson.Controllers.History;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.World;

/// <summary>A set that has had two templates: the revision "old" with web:0, and "new" with web:1.</summary>
internal static class RevisionSamples
{
    public static ControllerRevisions History() => new(Revision("new", "web:1"), [Revision("old", "web:0")], 0, []);

    /// <param name="text">Its revision, and after a colon its state if it is not ready: "old:Failed".</param>
    public static Pod Pod(string name, KubernetesObject owner, string text)
    {
        string[] parts = text.Split(':');
        Pod pod = Samples.Pod(name, owner, parts is [_, var state] ? state : "ready");
        pod.Metadata.Labels![ControllerRevisions.PodLabel] = parts[0];
        return pod;
    }

    public static Plan WithoutStatus(Plan plan) =>
        plan with { Writes = [.. plan.Writes.Where(static write => write is not Write.UpdateStatus)] };

    private static ControllerRevision Revision(string name, string image) =>
        new() { Metadata = Samples.Meta(name), Data = RevisionData.Of(Samples.Template(image)) };
}
