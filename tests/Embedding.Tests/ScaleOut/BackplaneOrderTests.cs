using Keelson.Store;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>
/// Goal: all clients get a hub's calls in one order, in which a call follows those that completed before it began.
/// Method: one instance's watch is held up, so that it knows nothing of the other's calls.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BackplaneOrderTests : IAsyncDisposable
{
    private readonly KeyValueStore _store = KeyValueStore.OpenInMemory(new StoreOptions { RequestBytesMax = 20_000 });
    private readonly FakeTimeProvider _time = new();
    private HubInstance _ahead = null!;
    private HubInstance _behind = null!;
    private HubListener _listener = null!;

    [SetUp]
    public async Task StartAsync()
    {
        (_ahead, _behind) = (await HubInstance.StartAsync(_store), await HubInstance.StartAsync(_store, time: _time));
        _listener = await _behind.ConnectAsync("ann");
    }

    public async ValueTask DisposeAsync()
    {
        await _ahead.DisposeAsync();
        await _behind.DisposeAsync();
        await _store.DisposeAsync();
    }

    [Test]
    public async Task Send_ThatBeginsAfterAnotherHasCompleted_ArrivesAfterIt(
        [Values("all", "group", "user", "clients", "client", "result")] string kind)
    {
        _listener.Connection.On("Ask", (string text) =>
        {
            _listener.Heard.Enqueue(text);
            return 1;
        });
        _behind.Link.HoldsWatches = true;
        await _ahead.Clients.All.SendAsync("Hear", "first");

        IHubClients to = _behind.Clients;
        await CatchUpAsync(kind switch
        {
            "all" => to.All.SendAsync("Hear", "second"),
            "group" => to.Group("lobby").SendAsync("Hear", "second"),
            "user" => to.User("ann").SendAsync("Hear", "second"),
            "clients" => to.Clients(_listener.Id, "nobody").SendAsync("Hear", "second"),
            "client" => to.Client(_listener.Id).SendAsync("Hear", "second"),
            _ => to.Client(_listener.Id).InvokeAsync<int>("Ask", "second", CancellationToken.None),
        });

        Assert.That(await _listener.HearUntilAsync("second"), Is.EqualTo(["first"]));
    }

    [Test]
    public async Task Regroup_ThatBeginsAfterASendHasCompleted_DoesNotChangeItsReceivers([Values] bool joins)
    {
        _behind.Link.HoldsWatches = true;
        await _ahead.Clients.Group(joins ? "crew" : "lobby").SendAsync("Hear", "before");

        await CatchUpAsync(joins
            ? _behind.Groups.AddToGroupAsync(_listener.Id, "crew")
            : _behind.Groups.RemoveFromGroupAsync(_listener.Id, "lobby"));

        await _ahead.Clients.All.SendAsync("Hear", "last");
        Assert.That(await _listener.HearUntilAsync("last"), Has.Length.EqualTo(joins ? 0 : 1));
    }

    [Test]
    public async Task Sends_OfTwoInstancesAtOnce_ReachAllClientsInOneOrder([Range(1, 3)] int seed)
    {
        HubListener other = await _ahead.ConnectAsync("ann");
        var random = new Random(seed);
        List<Task> sends = [];
        for (int number = 0; number < 200; number++)
        {
            IHubClients to = (random.Next(2) == 0 ? _ahead : _behind).Clients;
            IClientProxy[] audiences = [to.All, to.Group("lobby"), to.User("ann"), to.Clients(_listener.Id, other.Id)];
            sends.Add(audiences[random.Next(audiences.Length)].SendAsync("Hear", $"{number}"));
        }

        await Task.WhenAll(sends);
        await _ahead.Clients.All.SendAsync("Hear", "last");

        Assert.That(
            await _listener.HearUntilAsync("last"),
            Has.Length.EqualTo(200).And.EqualTo(await other.HearUntilAsync("last")));
    }

    [Test]
    public async Task Calls_ThatAreNotAwaited_KeepTheirOrder([Range(1, 3)] int seed)
    {
        var random = new Random(seed);
        List<Task> calls = [];
        List<string> expected = [];
        bool isMember = false;
        for (int number = 0; number < 300; number++)
        {
            int choice = random.Next(3);
            isMember ^= choice == 2;
            calls.Add(choice switch
            {
                0 => _behind.Clients.Client(_listener.Id).SendAsync("Hear", $"{number}"),
                1 => _behind.Clients.Group("crew").SendAsync("Hear", $"{number}"),
                _ when isMember => _behind.Groups.AddToGroupAsync(_listener.Id, "crew"),
                _ => _behind.Groups.RemoveFromGroupAsync(_listener.Id, "crew"),
            });
            if (choice == 0 || (choice == 1 && isMember))
            {
                expected.Add($"{number}");
            }
        }

        await Task.WhenAll(calls.Append(_behind.Clients.All.SendAsync("Hear", "last")));

        Assert.That(await _listener.HearUntilAsync("last"), Is.EqualTo(expected));
    }

    [Test]
    public async Task Calls_AboutOneOwnClient_WriteNothingAndOutlastAnOutage([Values] bool isCut)
    {
        long revision = _store.Revision;
        string large = new('x', 30_000);
        _behind.Link.IsCut = isCut;

        Task calls = CallAsync();
        await Patience.UntilAsync(() =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(isCut ? 100 : 0));
            return calls.IsCompleted;
        });

        await calls;
        Assert.That(await _listener.HearUntilAsync("last"), Is.EqualTo([large]));
        Assert.That(_store.Revision.Value, Is.EqualTo(revision));
        _behind.Link.IsCut = false;

        async Task CallAsync()
        {
            await _behind.Groups.AddToGroupAsync(_listener.Id, "crew");
            await _behind.Clients.Client(_listener.Id).SendAsync("Hear", large);
            await _behind.Clients.Client(_listener.Id).SendAsync("Hear", "last");
        }
    }

    /// <summary>Lets the watch continue once a call has had the chance to overtake it.</summary>
    private async Task CatchUpAsync(Task call)
    {
        await _ahead.Clients.Group("nobody").SendAsync("Hear", "");
        _behind.Link.HoldsWatches = false;
        await call.WaitAsync(Patience.Limit);
    }
}
