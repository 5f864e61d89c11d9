using System.Reflection;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Hosting.Tests.Machines;

/// <summary>Goal: status shows a failure of background work for as long as it lasts, and no passing one.</summary>
internal sealed class TroubleLogTests : HostFixture
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private IEnumerable<string> Shown => Troubles.ReadAll(Root).Select(static trouble => trouble.Text);

    [Test]
    public void Failures_AreShown_UntilEachHasEnded()
    {
        using (LastingFailures failures = Keep(NodeTroubles.OfAgent))
        {
            var log = new TroubleLog(NullLogger.Instance, failures);
            Warn(log, "PodSyncFailed", "app");
            Warn(log, "PortNotOpened", "80", "refused");
            Warn(log, "PortNotOpened", "80", "in use");
            Warn(log, "PortNotOpened", "81", "in use");
            Assert.That(Shown, Is.EqualTo(["failed: 80: in use. 81: in use"]));

            log.Forget("PortNotOpened", "80");
            Assert.That(Shown, Is.EqualTo(["failed: 81: in use"]));
            log.Forget("PortNotOpened", "81");
            Assert.That(Shown, Is.Empty);

            Array.ForEach(["1", "2", "3", "4"], port => Warn(log, "PortNotOpened", port, "x"));
            Assert.That(Shown.Single(), Does.EndWith("3: x. The log has more"));
        }

        Assert.That(Shown, Is.Empty);
    }

    [Test]
    public void Failure_ThatAFailoverCauses_IsShownOnlyIfItLasts()
    {
        using LastingFailures failures = Keep(MasterTroubles.Kinds);
        var log = new TroubleLog(NullLogger.Instance, failures);
        Warn(log, "ComponentsNotPublished", "no leader");
        Clock.Advance(Minute / 2);
        Warn(log, "ComponentsNotPublished", "refused");
        Assert.That(Shown, Is.Empty);

        Clock.Advance(Minute / 2);
        Assert.That(Shown, Is.EqualTo(["failed: refused"]));
    }

    [Test]
    public void Compaction_ThatFailedOnce_IsNotShown()
    {
        using LastingFailures failures = Keep(MasterTroubles.Kinds);
        var log = new TroubleLog(NullLogger.Instance, failures);
        Warn(log, "CompactionFailed", "no leader");
        Clock.Advance(5 * Minute);
        Assert.That(Shown, Is.Empty);

        Warn(log, "CompactionFailed", "denied");
        Assert.That(Shown, Is.EqualTo(["failed: denied"]));
    }

    [Test]
    public async Task Loop_ThatCrashesAgainAndAgain_IsShown_UntilItRuns()
    {
        using LastingFailures failures = Keep(MasterTroubles.Kinds);
        bool isCured = false;
        Task running = new ServerLoops(Clock, new TroubleLog(NullLogger.Instance, failures), CancellationToken.None)
            .RunAsync(_ => Volatile.Read(ref isCured) ? Task.CompletedTask : throw new IOException("broken"));
        Assert.That(Shown, Is.Empty);

        await AdvanceUntilAsync(TimeSpan.FromSeconds(5), () => Shown.Any());
        Assert.That(Shown.Single(), Does.EndWith("broken"));
        Volatile.Write(ref isCured, true);
        await AdvanceUntilAsync(Minute, () => running.IsCompleted && !Shown.Any());
    }

    [Test]
    public void Kinds_NameMessagesThatExist_AndFitTheirColumn()
    {
        string[] projects =
            ["ApiServer", "Client", "Controllers", "Hosting", "NodeAgent", "Rpc", "Scheduler", "StoreServer"];
        IEnumerable<string> messages =
            from project in projects
            from type in Assembly.Load($"Keelson.{project}").GetTypes()
            from method in type.GetMethods(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            where method.IsDefined(typeof(LoggerMessageAttribute))
            select method.Name;
        KeyValuePair<string, TroubleKind>[] all =
            [.. MasterTroubles.Kinds, .. NodeTroubles.OfAgent, .. NodeTroubles.OfHost];
        Assert.That(all.Select(static kind => kind.Key).Except(messages), Is.Empty);
        Assert.That(all.Select(static kind => kind.Value.Topic), Has.All.Length.AtMost(13));
    }

    /// <summary>As the generated methods do, which belong to other assemblies.</summary>
    private static void Warn(TroubleLog log, string name, params string[] values) => log.Log(
        LogLevel.Warning,
        new EventId(1, name),
        values.Select(static value => KeyValuePair.Create<string, object?>("field", value)),
        null,
        static (_, _) => "failed; retrying");

    private LastingFailures Keep(IReadOnlyDictionary<string, TroubleKind> kinds) =>
        new(kinds, new Troubles(Root, Assert.Fail), Clock);
}
