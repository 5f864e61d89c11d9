using Keelson.Client.Caches;
using Keelson.Client.Events;
using Keelson.Objects.CoordinationV1;
using Keelson.Operators;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Keelson.Testing.Tests.Operators;

/// <summary>Goal: a reconciler is called when controller-runtime would call it, and only then.</summary>
[Category("Long")]
public sealed class OperatorTests : OperatorFixture
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Test]
    public async Task Owns_QueuesOnlyTheController_BeforeAndAfterAChange()
    {
        (Secret one, Secret two) = (await CreateSecretAsync("one"), await CreateSecretAsync("two"));
        using IHost host = await StartAsync(static it => it.For<Secret>().Owns<ConfigMap>().ReconcileWith<Scripted>());
        Assert.That(await TakeCallsAsync(), Is.EqualTo("one two"));

        ConfigMap map = await Client.CreateAsync(
            new ConfigMap { Metadata = { Namespace = "default", Name = "map" } }.ControlledBy(one));
        Assert.That(await TakeCallsAsync(), Is.EqualTo("one"));
        Assert.That(() => map.ControlledBy(two), Throws.ArgumentException.With.Message.Contain("Secret one does"));

        map.Metadata.OwnerReferences![0].Controller = false;
        await Client.UpdateAsync(map.ControlledBy(two));
        Assert.That(await TakeCallsAsync(), Is.EqualTo("one two"));

        await Client.DeleteAsync(map);
        Assert.That(await TakeCallsAsync(), Is.EqualTo("two"));
    }

    [Test]
    public async Task Watches_WithIndexSelectorAndNamespace_QueuesWhatIsMapped()
    {
        using IHost host = await StartAsync(
            static it => it.Cache<Secret>("team!=hidden").Index<Secret>("team", own => [own.Metadata.Labels!["team"]])
                .For<Secret>()
                .Watches<Namespace>((space, all) => all.ByIndex("team", space.Metadata.Name).Select(ObjectKey.Of))
                .ReconcileWith<Scripted>(),
            static options => options.Namespace = "default");
        await SettleAsync();
        Secret one = await CreateSecretAsync("one");
        await CreateSecretAsync("two", team: "b");
        await CreateSecretAsync("unselected", team: "hidden");
        await CreateSecretAsync("elsewhere", "kube-public");
        Assert.That(await TakeCallsAsync(), Is.EqualTo("one two"));

        await Client.CreateAsync(new Namespace { Metadata = { Name = "b" } });

        Assert.That(await TakeCallsAsync(), Is.EqualTo("two"));
        Assert.That(host.Services.GetRequiredService<ILister<Secret>>().List(), Has.Count.EqualTo(2));
        host.Services.GetRequiredService<EventRecorder>().Normal(one, "Seen", "seen");
        await Cluster.WaitUntilAsync(
            cancel => Client.ListAsync<Event>(cancellation: cancel),
            static events => events.Items.Any(static each => each.Source.Component == "test"));
    }

    [Test]
    public async Task Reconciler_FailsThenRequeues_IsCalledAgainWithAFreshCopy()
    {
        int calls = 0;
        Script = async (secret, cancellation) =>
        {
            // Real waiting, which an advance must not overtake.
            await Task.Delay(5, cancellation).ConfigureAwait(false);
            secret.Metadata.Name = "changed";
            return ++calls <= 2 ? throw new IOException("the disk is on fire") : ReconcileResult.RequeueAfter(Hour);
        };
        await CreateSecretAsync("one");
        using IHost host = await StartAsync(static it => it.For<Secret>().ReconcileWith<Scripted>());

        Assert.That(await TakeCallsAsync(Hour / 2), Is.EqualTo("one one one"));
        Assert.That(await TakeCallsAsync(Hour * 2), Is.EqualTo("one one"));
        Assert.That(Log.Lines, Has.Exactly(2).Contain("failed to reconcile Secret default/one"));
    }

    [Test]
    public async Task Finalizer_DespiteAFilter_HoldsTheObjectUntilItIsDone()
    {
        await Cluster.ApplyAsync("{apiVersion: v1, kind: Secret, metadata: {name: one, finalizers: [other.io/x]}}");
        using IHost host = await StartAsync(static it => it.For<Secret>(UpdateFilters.GenerationChanged)
            .FinalizeWith<Scripted>("example.com/key").ReconcileWith<Scripted>());
        Assert.That(await TakeCallsAsync(), Is.EqualTo("one"));

        Script = static (_, _) => Task.FromResult(ReconcileResult.RequeueAfter(Hour));
        await Client.DeleteAsync<Secret>("default", "one");
        Assert.That(await TakeCallsAsync(), Is.EqualTo("finalize:one"));

        Script = async (secret, cancellation) =>
        {
            secret.Metadata.Labels = new() { ["cleaned"] = "yes" };
            await Client.UpdateAsync(secret, cancellation);
            return ReconcileResult.Done;
        };
        Assert.That(await TakeCallsAsync(Hour), Is.EqualTo("finalize:one"));
        Assert.That((await Client.GetAsync<Secret>("default", "one")).Metadata.Finalizers, Is.EqualTo(["other.io/x"]));
    }

    [Test]
    public async Task Workers_RunAtOnce_AndAreCancelledByAStop()
    {
        int running = 0;
        Script = async (_, cancellation) =>
        {
            Interlocked.Increment(ref running);
            await Task.WhenAny(Task.Delay(Timeout.Infinite, cancellation));
            Interlocked.Decrement(ref running);
            throw new IOException("aborted");
        };
        using IHost host = await StartAsync(static it => it.For<Secret>().ReconcileWith<Scripted>(workers: 2));
        await Task.WhenAll(CreateSecretAsync("one"), CreateSecretAsync("two"));
        await Cluster.WaitUntilAsync(_ => Task.FromResult(running), static count => count == 2);

        await host.StopAsync();

        Assert.That(running, Is.Zero);
        Assert.That(Log.Lines, Has.None.Contain("failed"));
    }

    [Test]
    [Category("Long")]
    public async Task Replicas_WithAnElection_ReconcileOneAfterTheOther()
    {
        await CreateSecretAsync("one");
        using IHost first = await StartReplicaAsync();
        string? leader = (await Cluster.WaitForAsync<Lease>("default", "test")).Spec.HolderIdentity;
        using IHost second = await StartReplicaAsync();
        Assert.That(await TakeCallsAsync(24 * Hour), Is.EqualTo("one"));

        await first.StopAsync();

        await Cluster.WaitForAsync<Lease>(
            "default", "test", lease => lease.Spec.HolderIdentity is { Length: > 0 } holder && holder != leader);
        Assert.That(await TakeCallsAsync(), Is.EqualTo("one"));

        Task<IHost> StartReplicaAsync() => StartAsync(
            static it => it.For<Secret>().ReconcileWith<Scripted>(), static options => options.LeaderElection = true);
    }

    [Test]
    [Category("Long")]
    public async Task Leader_ThatLosesItsLease_IsCancelledAndCampaignsAgain()
    {
        var terms = System.Threading.Channels.Channel.CreateUnbounded<CancellationToken>();
        Script = async (_, term) =>
        {
            await terms.Writer.WriteAsync(term, term);
            return ReconcileResult.Done;
        };
        using var limit = new CancellationTokenSource(WaitTimeout);
        await CreateSecretAsync("one");
        using IHost host = await StartAsync(
            static it => it.For<Secret>().ReconcileWith<Scripted>(), static options => options.LeaderElection = true);
        CancellationToken first = await terms.Reader.ReadAsync(limit.Token);

        await Cluster.ApplyAsync("""
            apiVersion: coordination.k8s.io/v1
            kind: Lease
            metadata: {name: test}
            spec: {holderIdentity: other, leaseDurationSeconds: 3600}
            """);
        await Cluster.WaitUntilAsync(_ => Task.FromResult(first.IsCancellationRequested), static isOver => isOver);
        await Client.DeleteAsync<Lease>("default", "test");

        Assert.That((await terms.Reader.ReadAsync(limit.Token)).IsCancellationRequested, Is.False);
    }

    [Test]
    public async Task Start_WithAMistake_SaysWhich()
    {
        Assert.That(
            await MessageOfAsync<InvalidOperationException>(() => StartAsync(static it => it.For<Secret>())),
            Does.Contain("must end with ReconcileWith"));
        await MessageOfAsync<ArgumentException>(() => StartAsync(it => it.For<Secret>().FinalizeWith<Scripted>("x")));
        await MessageOfAsync<ArgumentException>(() => StartAsync(static it => it.Services.AddOperator("other")));
        Assert.That(() => new ServiceCollection().AddOperator("No Name"), Throws.ArgumentException);
        Assert.That(
            await MessageOfAsync<TimeoutException>(() => StartAsync(
                it => it.Cache<Secret>().Services.AddSingleton(Cluster.CreateClient("nobody")),
                static options => options.StartTimeout = TimeSpan.FromMilliseconds(100))),
            Does.Contain("could not read v1 Secret"));
    }
}
