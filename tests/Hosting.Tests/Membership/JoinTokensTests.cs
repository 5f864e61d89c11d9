using Keelson.Hosting.Local;
using Keelson.Machines.Membership;

namespace Keelson.Hosting.Tests.Membership;

/// <summary>Goal: a setup that is repeated leaves no pile of live tokens.</summary>
[Category("Long")]
internal sealed class JoinTokensTests : HostFixture
{
    [Test]
    public async Task SetupsToken_IsTheSameForHalfItsLife_AndNeverSomebodyElses()
    {
        await using ControlPlaneHost plane = await StartAsync(Options with { HasControllers = false });
        var tokens = new JoinTokens(plane.Admin);
        (DateTimeOffset now, var day) = (Clock.GetUtcNow(), TimeSpan.FromDays(1));
        string byHand = await tokens.CreateAsync(MachineRole.Node, now + day, encrypted: null);

        (string first, _) = await tokens.FindOrCreateForSetupAsync(now, day);

        Assert.That(first, Is.Not.EqualTo(byHand));
        Assert.That((await tokens.FindOrCreateForSetupAsync(now.AddHours(11), day)).Token, Is.EqualTo(first));
        Assert.That((await tokens.FindOrCreateForSetupAsync(now.AddHours(13), day)).Token, Is.Not.EqualTo(first));
    }
}
