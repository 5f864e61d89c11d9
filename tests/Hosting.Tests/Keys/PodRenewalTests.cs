using Keelson.Machines.Keys;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.Keys;

/// <summary>Goal: a machine that was stolen does not hold up the rotation that locks it out.</summary>
[Category("Long")]
internal sealed class PodRenewalTests : HostFixture
{
    [Test]
    public async Task Force_DoesNotWaitForAPodOnADeadNode()
    {
        await using ControlPlaneHost plane = await StartAsync(Options);
        await plane.Admin.CreateAsync(new Node { Metadata = { Name = "stolen" } });
        PodSpec spec = WebPod();
        spec.NodeName = "stolen";
        await plane.Admin.CreateAsync(new StatefulSet
        {
            Metadata = { Namespace = "default", Name = "db" },
            Spec =
            {
                Selector = new() { MatchLabels = new() { ["app"] = "db" } },
                Template = { Metadata = { Labels = new() { ["app"] = "db" } }, Spec = spec },
            },
        });
        await AdvanceUntilAsync(
            TimeSpan.FromSeconds(1), async () => await plane.Admin.FindAsync<Pod>("default", "db-0") is not null);
        var wait = new RotationWait(new HostContext(TimeProvider.System), TimeSpan.FromSeconds(1), default);
        var renewal = new PodRenewal(plane.Admin, Clock.GetUtcNow().AddDays(1), wait);

        Assert.That(
            (await Assert.ThrowsAsync<IOException>(() => renewal.RunAsync(RotationChoices.RestartPods)))!.Message,
            Does.Contain("rollouts to replace default/db-0"));
        await renewal.RunAsync(RotationChoices.RestartPods | RotationChoices.Force);
    }
}
