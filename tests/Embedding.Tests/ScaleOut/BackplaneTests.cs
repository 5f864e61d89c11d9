using Keelson.Store;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>
/// Goal: a hub cannot tell on which instance a client is. The cases and the types of the exceptions are those of
/// ASP.NET Core's ScaleoutHubLifetimeManagerTests.cs.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BackplaneTests : IAsyncDisposable
{
    private readonly KeyValueStore _store = KeyValueStore.OpenInMemory();
    private HubInstance _sender = null!;
    private HubInstance _other = null!;

    [SetUp]
    public async Task StartAsync() =>
        (_sender, _other) = (await HubInstance.StartAsync(_store), await HubInstance.StartAsync(_store));

    public async ValueTask DisposeAsync()
    {
        await _sender.DisposeAsync();
        await _other.DisposeAsync();
        await _store.DisposeAsync();
    }

    [Test]
    public async Task Sends_OfEachKind_ReachTheirReceiversOnceAndInOrder([Values] bool isLocal)
    {
        HubInstance host = isLocal ? _sender : _other;
        HubListener ann = await host.ConnectAsync("ann"), bob = await host.ConnectAsync("bob", usesMessagePack: true);
        HubListener annToo = await (isLocal ? _other : _sender).ConnectAsync("ann", usesMessagePack: true);
        await _sender.Groups.AddToGroupAsync(ann.Id, "red");
        await _sender.Groups.AddToGroupAsync(ann.Id, "red");
        await _sender.Groups.AddToGroupAsync(annToo.Id, "red");
        await _sender.Groups.AddToGroupAsync(bob.Id, "blue");
        IHubClients to = _sender.Clients;

        // None waits for the one before.
        await Task.WhenAll(new (IClientProxy Receivers, string Text)[]
        {
            (to.All, "all"), (to.Client(ann.Id), "client"), (to.AllExcept(ann.Id), "all-but"),
            (to.Clients(ann.Id, bob.Id, "nobody"), "clients"), (to.Group("red"), "group"),
            (to.GroupExcept("red", ann.Id), "group-but"), (to.Groups("red", "blue"), "groups"),
            (to.User("ann"), "user"), (to.Users("bob", "bob", "nobody"), "users"),
            (to.Group("RED"), "other-case"), (to.Users([]), "no-one"),
        }.Select(static send => send.Receivers.SendAsync("Hear", send.Text)));
        await _sender.Groups.RemoveFromGroupAsync(ann.Id, "red");
        await _sender.Groups.RemoveFromGroupAsync(bob.Id, "red");
        await to.Group("red").SendAsync("Hear", "left");
        await to.All.SendAsync("Hear", "last");

        Assert.That(await HeardAsync(ann), Is.EqualTo("all client clients group groups user"));
        Assert.That(await HeardAsync(bob), Is.EqualTo("all all-but clients groups users"));
        Assert.That(await HeardAsync(annToo), Is.EqualTo("all all-but group group-but groups user left"));
        Assert.That(_sender.Log + _other.Log, Is.Empty);

        static async Task<string> HeardAsync(HubListener listener) =>
            string.Join(' ', await listener.HearUntilAsync("last"));
    }

    [Test]
    public async Task Regroup_OfAnotherInstancesConnection_WaitsForThatInstance()
    {
        HubListener listener = await _other.ConnectAsync();
        await _sender.ConnectAsync();
        _other.Link.HoldsWatches = true;
        Task added = _sender.Groups.AddToGroupAsync(listener.Id, "crew");
        await _sender.Clients.All.SendAsync("Hear", "written after the request");
        Assert.That(added.IsCompleted, Is.False);

        _other.Link.HoldsWatches = false;
        await added.WaitAsync(Patience.Limit);

        await _other.Clients.Group("crew").SendAsync("Hear", "last");
        await listener.HearUntilAsync("last");
    }

    [Test]
    public async Task Connection_ThatIsNowhere_IsIgnoredByGroupsAndFailsACall([Values] bool isAlone)
    {
        if (!isAlone)
        {
            await _other.ConnectAsync();
        }

        await _sender.Groups.AddToGroupAsync("nobody", "crew");
        await Assert.ThrowsAsync<IOException>(() => InvokeAsync<int>("nobody", "Ask"));
    }

    [Test]
    public async Task Result_OfAClient_ComesBackTypedOrAsItsError([Values] bool isLocal, [Values] bool usesMessagePack)
    {
        HubListener listener = await (isLocal ? _sender : _other).ConnectAsync(usesMessagePack: usesMessagePack);
        listener.Connection.On("Ask", static () => new Dictionary<string, int[]> { ["a"] = [1, 2] });
        listener.Connection.On("Null", static () => (string?)null);
        listener.Connection.On("Fail", static int () => throw new FormatException("no idea"));

        Assert.That((await InvokeAsync<Dictionary<string, int[]>>(listener.Id, "Ask"))["a"], Is.EqualTo([1, 2]));
        Assert.That(await InvokeAsync<string?>(listener.Id, "Null"), Is.Null);
        HubException? failed = await Assert.ThrowsAsync<HubException>(() => InvokeAsync<int>(listener.Id, "Fail"));
        Assert.That(failed!.Message, Is.EqualTo("no idea"));
        await Assert.ThrowsAsync<HubException>(() => InvokeAsync<int>(listener.Id, "Ask"), "a result of another type");
    }

    [TestCase(true, typeof(IOException))]
    [TestCase(false, typeof(HubException))]
    public async Task Call_WhoseClientLeaves_Fails(bool isLocal, Type exception)
    {
        HubListener listener = await (isLocal ? _sender : _other).ConnectAsync();
        Task call = await BeginCallAsync(listener, CancellationToken.None);
        listener.BreakSocket();
        await Assert.ThrowsAsync(exception, () => call);
    }

    [Test]
    public async Task Call_WhoseClientsInstanceIsGone_Fails()
    {
        HubListener listener = await _other.ConnectAsync();
        KeyValue key = _store.Range(KeyRange.All).KeyValues.Single();
        Task call = await BeginCallAsync(listener, CancellationToken.None);
        _other.Link.IsCut = true;
        await _store.RevokeLeaseAsync(key.Lease);
        await Assert.ThrowsAsync<IOException>(() => call);
        _other.Link.IsCut = false;
    }

    [Test]
    public async Task Call_Cancelled_IsForgottenByTheClientsInstance([Values] bool isLocal)
    {
        HubInstance host = isLocal ? _sender : _other;
        HubListener listener = await host.ConnectAsync();
        await _sender.Clients.All.SendAsync("Hear", "joined");
        using var cancellation = new CancellationTokenSource();
        Task call = await BeginCallAsync(listener, cancellation.Token);
        string id = _store.Range(KeyRange.All).KeyValues.Select(static each => $"{$"{each.Key}".Split('/')[^1]}-1")
            .Single(each => host.Lifetime.TryGetReturnType(each, out _));
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => host.Lifetime.SetConnectionResultAsync("another connection", CompletionMessage.WithResult(id, 1)));

        await cancellation.CancelAsync();

        await Assert.ThrowsAsync<HubException>(() => call);
        await Patience.UntilAsync(() => !host.Lifetime.TryGetReturnType(id, out _));
    }

    [Test]
    public async Task Client_WithStatefulReconnect_MissesNothingWhenItsSocketBreaks()
    {
        await using var listener = new HubListener(_other.Url, resumes: true);
        await listener.StartAsync();
        await _sender.Clients.All.SendAsync("Hear", "before");
        await listener.HearUntilAsync("before");

        listener.BreakSocket();
        await _sender.Clients.All.SendAsync("Hear", "during");
        await listener.JoinAsync("lobby");
        await _sender.Clients.All.SendAsync("Hear", "last");

        Assert.That(await listener.HearUntilAsync("last"), Is.EqualTo(["before", "during"]));
        Assert.That(listener.Reconnects, Is.Zero);
    }

    [Test]
    public async Task Batch_OfASend_IsAsTheFormatSays()
    {
        await _sender.ConnectAsync();
        await _sender.Clients.Group("g").SendAsync("M");
        string batch = Convert.ToHexString(_store.Range(KeyRange.All).KeyValues.Single().Value.Span);
        Assert.That(string.Concat(FormatPage.Lines.Select(static line => line.Split("  ")[0])), Does.Contain(batch));
    }

    private Task<T> InvokeAsync<T>(string connection, string method, CancellationToken cancellation = default) =>
        _sender.Clients.Client(connection).InvokeAsync<T>(method, cancellation)
            .WaitAsync(Patience.Limit, CancellationToken.None);

    /// <summary>Returns a call that has reached its client, which never answers.</summary>
    private async Task<Task> BeginCallAsync(HubListener listener, CancellationToken cancellation)
    {
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        listener.Connection.On("Hang", () =>
        {
            reached.SetResult();
            return new TaskCompletionSource<int>().Task;
        });
        Task call = InvokeAsync<int>(listener.Id, "Hang", cancellation);
        await reached.Task.WaitAsync(Patience.Limit, CancellationToken.None);
        // The instance has said that it has the connection by the time this message is written.
        await _other.Clients.All.SendAsync("Hear", "reached", CancellationToken.None);
        return call;
    }
}
