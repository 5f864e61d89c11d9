using Keelson.ApiServer.FlowControl;
using Keelson.Objects.FlowcontrolV1;
using Keelson.Validation.Cluster;

namespace Keelson.ApiServer.Tests.FlowControl;

/// <summary>Goal: default objects are restored, unless an administrator has made them their own.</summary>
public sealed class FlowMaintenanceTests
{
    [TestCase("probes", "true", 2, true)]
    [TestCase("probes", "false", 1, false)]
    [TestCase("probes", "", 1, true, Description = "never changed")]
    [TestCase("probes", "", 2, false)]
    [TestCase("catch-all", "false", 2, true, Description = "mandatory")]
    public void Restore_AChangedSchema(string name, string annotation, int generation, bool isRestored)
    {
        FlowSchema original = DefaultFlows.Schemas.First(schema => schema.Metadata.Name == name);
        FlowSchema found = original.Clone();
        found.Spec.MatchingPrecedence = 77;
        found.Metadata.Generation = generation;
        found.Metadata.Annotations = annotation.Length == 0 ? null : new() { [DefaultFlows.AutoUpdate] = annotation };
        var after = (FlowSchema)FlowMaintenance.Restore(found, original);
        Assert.That(
            (after.Spec.DeepEquals(original.Spec), after.Metadata.Annotations![DefaultFlows.AutoUpdate]),
            Is.EqualTo((isRestored, isRestored ? "true" : "false")));
    }
}
