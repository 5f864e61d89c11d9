using System.IO.Pipelines;
using Keelson.Store;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>Goal: every queue is bounded, and no message is lost without an exception or a closed connection.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class BackplaneTroubleTests : IDisposable
{
    private static readonly string Kilobyte = new('x', 1_000);

    private readonly KeyValueStore _store = KeyValueStore.OpenInMemory(new StoreOptions { RequestBytesMax = 20_000 });

    public void Dispose() => _store.Dispose();

    [Test]
    public async Task Client_ThatDoesNotRead_HoldsUpNobodyAndIsClosed()
    {
        await using HubInstance sender = await HubInstance.StartAsync(_store);
        await using HubInstance host =
            await HubInstance.StartAsync(_store, static options => options.QueueBytesMax = 50_000);
        var unread = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        await using var transport = new DefaultConnectionContext("slow") { Transport = new Ends(unread.Writer) };
        var slow = new HubConnectionContext(transport, new(), NullLoggerFactory.Instance)
        {
            Protocol = new JsonHubProtocol(),
        };
        await host.Lifetime.OnConnectedAsync(slow);
        HubListener healthy = await host.ConnectAsync();

        for (int sent = 1; sent <= 30; sent++)
        {
            await sender.Clients.All.SendAsync("Hear", Kilobyte);
            await Patience.UntilAsync(() => healthy.Heard.Count == sent);
            Assert.That(sent > 10 || !slow.ConnectionAborted.IsCancellationRequested, "within its limit it may lag");
        }

        await Patience.UntilAsync(() => slow.ConnectionAborted.IsCancellationRequested);
        Assert.That(host.Log, Does.Contain("the connection slow to").And.Contain("more than 50000 bytes behind"));
    }

    [Test]
    public async Task Burst_AboveTheStoresLimit_ArrivesWhole_ButForAMessageThatIsTooLargeAlone()
    {
        await using HubInstance sender = await HubInstance.StartAsync(_store);
        await using HubInstance host = await HubInstance.StartAsync(_store);
        HubListener listener = await host.ConnectAsync();

        Task[] sends =
        [
            .. from index in Enumerable.Range(0, 300)
               select sender.Clients.All.SendAsync("Hear", index == 150 ? new string('x', 30_000) : Kilobyte),
        ];

        await Assert.ThrowsAsync<StoreException>(() => Task.WhenAll(sends));
        Assert.That(Array.FindAll(sends, static send => send.IsFaulted), Is.EqualTo([sends[150]]));
        await Patience.UntilAsync(() => listener.Heard.Count == 299);
    }

    [Test]
    public async Task Batch_OfWhichOnlyAPartIsWritten_FailsOnlyTheOtherSends()
    {
        await using HubInstance sender = await HubInstance.StartAsync(_store);
        await using HubInstance host = await HubInstance.StartAsync(_store);
        HubListener listener = await host.ConnectAsync();
        await sender.Clients.All.SendAsync("Hear", "first");
        // The sends behind one that waits become one batch.
        sender.Link.IsCut = true;
        Task waiting = sender.Clients.All.SendAsync("Hear", "second");
        await Patience.UntilAsync(() => sender.Link.Refused > 0);
        Task[] sends = [.. Enumerable.Range(0, 20).Select(_ => sender.Clients.All.SendAsync("Hear", Kilobyte))];

        sender.Link.TransactionsMax = sender.Link.Transactions + 2;
        sender.Link.IsCut = false;

        await waiting;
        await Assert.ThrowsAsync<StoreException>(() => Task.WhenAll(sends));
        sender.Link.TransactionsMax = int.MaxValue;
        await sender.Clients.All.SendAsync("Hear", "last");
        int heard = (await listener.HearUntilAsync("last")).Count(static text => text == Kilobyte);
        Assert.That(sends.Count(static send => send.IsCompletedSuccessfully), Is.EqualTo(heard).And.Positive);
    }

    [Test]
    public async Task Messages_DuringAnOutageOfEitherInstance_ArriveAfterIt([Values] bool cutsSender)
    {
        await using HubInstance sender = await HubInstance.StartAsync(_store);
        await using HubInstance host = await HubInstance.StartAsync(_store);
        HubListener near = await sender.ConnectAsync(), far = await host.ConnectAsync();
        string[] texts = ["1", "2", "3"];
        (cutsSender ? sender : host).Link.IsCut = true;
        Task sends = Task.WhenAll(texts.Append("last").Select(text => sender.Clients.All.SendAsync("Hear", text)));
        await Patience.UntilAsync(() => cutsSender ? sender.Link.Refused > 0 : sends.IsCompleted);

        sender.Link.IsCut = host.Link.IsCut = false;

        await sends.WaitAsync(Patience.Limit);
        Assert.That(await near.HearUntilAsync("last"), Is.EqualTo(texts));
        Assert.That(await far.HearUntilAsync("last"), Is.EqualTo(texts));
    }

    [Test]
    public async Task Sends_DuringALongOutage_AreRefusedOrTimeOut()
    {
        var time = new FakeTimeProvider();
        await using HubInstance sender =
            await HubInstance.StartAsync(_store, static options => options.QueueBytesMax = 5_000, time);
        await using HubInstance host = await HubInstance.StartAsync(_store);
        HubListener near = await sender.ConnectAsync(), far = await host.ConnectAsync();
        sender.Link.IsCut = true;
        Task first = sender.Clients.All.SendAsync("Hear", Kilobyte);
        await Patience.UntilAsync(() => sender.Link.Refused > 0);
        Task second = sender.Clients.All.SendAsync("Hear", Kilobyte);

        StoreError third = await Patience.ErrorOfAsync(() => sender.Clients.All.SendAsync("Hear", Kilobyte));
        time.Advance(TimeSpan.FromSeconds(30));

        Assert.That(third, Is.EqualTo(StoreError.TooManyRequests));
        Assert.That(await Patience.ErrorOfAsync(() => first), Is.EqualTo(StoreError.TimedOut));
        Assert.That(await Patience.ErrorOfAsync(() => second), Is.EqualTo(StoreError.TimedOut));
        Assert.That(sender.Log, Does.Contain("has not confirmed 1 messages"));
        await Patience.UntilAsync(() => sender.Log.Contains("could not renew its lease"));
        sender.Link.IsCut = false;
        await sender.Clients.All.SendAsync("Hear", "last");
        Assert.That(await far.HearUntilAsync("last"), Is.Empty);
        Assert.That(await near.HearUntilAsync("last"), Is.Empty, "what is not written reaches nobody");
    }

    [Test]
    public async Task Send_WhileEarlierOnesAreFailing_GetsItsOwnAttempt()
    {
        var time = new FakeTimeProvider();
        await using HubInstance sender = await HubInstance.StartAsync(_store, time: time);
        HubListener listener = await sender.ConnectAsync();
        sender.Link.IsCut = true;
        Task first = sender.Clients.All.SendAsync("Hear", "lost");
        await Patience.UntilAsync(() => sender.Link.Refused > 0);
        Task? last = null;
        sender.Logged = () =>
        {
            if (last is null && sender.Log.Contains("has not confirmed"))
            {
                sender.Link.IsCut = false;
                last = sender.Clients.All.SendAsync("Hear", "last");
            }
        };

        time.Advance(TimeSpan.FromSeconds(30));

        Assert.That(await Patience.ErrorOfAsync(() => first), Is.EqualTo(StoreError.TimedOut));
        await last!.WaitAsync(Patience.Limit);
        Assert.That(await listener.HearUntilAsync("last"), Is.Empty);
    }

    [Test]
    public async Task Send_WhoseResponseAndKeyAreBothLost_FailsAndIsNotRepeated()
    {
        var time = new FakeTimeProvider();
        await using HubInstance sender = await HubInstance.StartAsync(_store, time: time);
        await sender.ConnectAsync();
        KeyValue key = _store.Range(KeyRange.All).KeyValues.Single();
        await using HubInstance host = await HubInstance.StartAsync(_store);
        HubListener far = await host.ConnectAsync();
        sender.Link.LoseResponse();
        Task send = sender.Clients.All.SendAsync("Hear", "once");
        await Patience.UntilAsync(() => sender.Link.Refused > 0);

        await _store.RevokeLeaseAsync(key.Lease);
        await Patience.UntilAsync(() =>
        {
            time.Advance(TimeSpan.FromMilliseconds(1));
            return send.IsCompleted;
        });

        Assert.That(await Patience.ErrorOfAsync(() => send), Is.EqualTo(StoreError.TimedOut));
        await sender.Clients.All.SendAsync("Hear", "last");
        Assert.That(await far.HearUntilAsync("last"), Is.EqualTo(["once"]));
    }

    [Test]
    public async Task Instance_WhoseKeyHasExpired_JoinsAgainAndKeepsItsClients()
    {
        await using HubInstance sender = await HubInstance.StartAsync(_store);
        await using HubInstance host = await HubInstance.StartAsync(_store);
        HubListener listener = await host.ConnectAsync();
        listener.Connection.On("Ask", static () => 1);

        await _store.RevokeLeaseAsync(_store.ListLeases().Single());

        await Patience.UntilAsync(() => _store.Range(KeyRange.All).Count == 1);
        Assert.That(await sender.Clients.Client(listener.Id).InvokeAsync<int>("Ask", default), Is.EqualTo(1));
        Assert.That(host.Log, Does.Contain("joins the others again"));
    }

    [Test]
    public async Task MessageOrResult_TooLargeForTheStore_FailsAlone()
    {
        await using HubInstance sender = await HubInstance.StartAsync(_store);
        await using HubInstance host = await HubInstance.StartAsync(_store);
        HubListener listener = await host.ConnectAsync();
        listener.Connection.On("Ask", static () => new string('x', 25_000));

        Task[] sends = [.. ((string[])["first", new('x', 200_000), "last"])
            .Select(text => sender.Clients.All.SendAsync("Hear", text))];

        Assert.That(await Patience.ErrorOfAsync(() => sends[1]), Is.EqualTo(StoreError.RequestTooLarge));
        Assert.That(await listener.HearUntilAsync("last"), Is.EqualTo(["first"]));
        await Assert.ThrowsAsync<HubException>(
            () => sender.Clients.Client(listener.Id).InvokeAsync<string>("Ask", default).WaitAsync(Patience.Limit));
    }

    [Test]
    public async Task Bytes_ThatAreNoBatch_CloseTheConnections()
    {
        await using HubInstance host = await HubInstance.StartAsync(_store);
        HubListener listener = await host.ConnectAsync();
        await _store.PutAsync($"{_store.Range(KeyRange.All).KeyValues.Single().Key}0", new byte[] { 0x12, 0x7f });
        await Patience.UntilAsync(() => listener.Reconnects == 1);
    }

    [Test]
    public async Task History_ThatIsNotCompacted_IsWarnedOf()
    {
        await using HubInstance sender =
            await HubInstance.StartAsync(_store, static options => options.HistoryWarningBytes = 5_000);
        await sender.ConnectAsync();
        await SendAsync(2);
        await _store.CompactAsync(_store.Revision);
        await SendAsync(2);
        Assert.That(sender.Log, Is.Empty, "half of it is compacted");

        await SendAsync(2);

        await Patience.UntilAsync(() => sender.Log.Contains("the store's history has at least"));

        async Task SendAsync(int count)
        {
            for (int sent = 0; sent < count; sent++)
            {
                await sender.Clients.All.SendAsync("Hear", Kilobyte);
            }

            // The answer comes when the watch has read all that was sent before.
            await sender.Groups.AddToGroupAsync("nobody", "crew");
        }
    }

    [Test]
    [Category("Long")]
    public async Task Store_ThatWasNeverCompacted_IsWarnedOfAtTheStart()
    {
        foreach (int[] chunk in Enumerable.Range(0, 100_000).Chunk(5_000))
        {
            await Task.WhenAll(chunk.Select(_ => _store.PutAsync("k", "").AsTask()));
        }

        await using HubInstance host = await HubInstance.StartAsync(_store);
        await host.ConnectAsync();
        await Patience.UntilAsync(() => host.Log.Contains("100001 and has never compacted"));
    }

    private sealed class Ends(PipeWriter output) : IDuplexPipe
    {
        public PipeReader Input { get; } = new Pipe().Reader;

        public PipeWriter Output => output;
    }
}
