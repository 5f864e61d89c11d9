using Keelson.Machines.Status;
using Keelson.NodeAgent.Network.Routes;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: a VXLAN path is a fault only if both of its nodes have proof that it does not work.</summary>
internal sealed class VxlanDiagnosisTests
{
    [TestCase("cut", "cut", "Fault")]
    [TestCase("cut", "silent", "Warning")]
    [TestCase("silent", "silent", "Warning")]
    [TestCase("cut", "well", "")]
    [TestCase("well", "well", "")]
    public void Pair_IsJudgedByBothReports(string master, string node, string expected)
    {
        static VxlanReport Says(string state, string peer) =>
            new(false, state == "well" ? [] : [peer], state == "cut" ? [peer] : []);
        MachineFacts facts = ClusterSample.Of("m1 n1", report => new(
            MachineReport.Parse(
                (report with { Vxlan = report.Name == "m1" ? Says(master, "n1") : Says(node, "m1") }).ToPage()),
            null));

        Finding[] found = [.. MachineDiagnosis.Of(facts).Where(static finding => finding.Topic == "vxlan")];

        Assert.That(string.Join(' ', found.Select(static finding => finding.Severity)), Is.EqualTo(expected));
        Assert.That(found.Select(static each => $"{each}"), Is.All.Contain("m1 and n1").And.All.Contain("--public-"));
    }
}
