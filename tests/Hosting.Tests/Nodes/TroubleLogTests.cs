using Keelson.Hosting.Machines;
using Keelson.Hosting.Nodes;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Hosting.Tests.Nodes;

/// <summary>Goal: status shows a failure of a node's background work for as long as it lasts.</summary>
internal sealed class TroubleLogTests : HostFixture
{
    private IEnumerable<string> Shown => Troubles.ReadAll(Root).Select(static trouble => trouble.Text);

    [Test]
    public void Failures_AreShown_UntilEachHasEnded()
    {
        var log = new TroubleLog(NullLogger.Instance, new Troubles(Root, Assert.Fail));
        Warn(log, "PodSyncFailed", [new("pod", "app")]);
        PortNotOpened(log, "80", "refused");
        PortNotOpened(log, "80", "in use");
        PortNotOpened(log, "81", "in use");
        Assert.That(Shown, Is.EqualTo(["no port: 80: in use. 81: in use"]));

        log.Forget(nameof(PortNotOpened), "80");
        Assert.That(Shown, Is.EqualTo(["no port: 81: in use"]));
        log.Forget(nameof(PortNotOpened), "81");
        Assert.That(Shown, Is.Empty);

        Array.ForEach(["1", "2", "3", "4"], port => PortNotOpened(log, port, "x"));
        Assert.That(Shown.Single(), Does.EndWith("3: x. The log has more"));
        log.ForgetAll();
        Assert.That(Shown, Is.Empty);
    }

    private static void PortNotOpened(TroubleLog log, string port, string reason) =>
        Warn(log, nameof(PortNotOpened), [new("port", port), new("reason", reason)]);

    /// <summary>As the generated methods do, which belong to another assembly.</summary>
    private static void Warn(TroubleLog log, string name, KeyValuePair<string, object?>[] values) =>
        log.Log(LogLevel.Warning, new EventId(1, name), values, null, static (_, _) => "no port; retrying");
}
