using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: what the history loses reaches <c>keelson status</c>, and is withdrawn later.</summary>
internal sealed class HistoryTroubleTests : HostFixture
{
    [Test]
    public async Task History_TooSmallForItsChanges_IsATrouble_ForAnHour()
    {
        // The objects of a first start are more than this.
        ControlPlaneOptions options = Options with
        {
            HasControllers = false,
            HasScheduler = false,
            ConfigureApiServer = static api => api with { History = new() { BytesMax = 10_000 } },
        };
        await using ControlPlaneHost host = await StartAsync(options);

        await AdvanceUntilAsync(TimeSpan.FromSeconds(1), () => Troubles.ReadAll(Root).Any(IsOfChangeLog));
        Assert.That(Troubles.ReadAll(Root).Single(IsOfChangeLog).Advice, Does.Contain("--history-size"));
        await AdvanceUntilAsync(TimeSpan.FromMinutes(20), () => !Troubles.ReadAll(Root).Any(IsOfChangeLog));
    }

    private static bool IsOfChangeLog(Trouble trouble) => trouble.Topic == "history";
}
