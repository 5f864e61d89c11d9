using Keelson.Embedding.Tests.ScaleOut;
using Keelson.Store;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;

namespace Keelson.Embedding.Tests.Contract;

// The hybrid cache and the backplane, on each kind of store.
public sealed partial class ContractTests
{
    [Test]
    public async Task HybridCache_ChangedByAnotherProgram_DropsItsCopy([Values("set", "key", "tag", "*")] string change)
    {
        using CacheInstance one = new(_one), other = new(_other);
        // The manual promises so many tags, which a transaction's limits must allow.
        await one.GetAsync("k", "old", ["a", "b", .. Enumerable.Range(2, 98).Select(static number => $"{number}")]);
        await one.Cache.SetAsync("bystander", "old", tags: ["a"]);
        // This reader names no tags, so it must learn them from the entry.
        Assert.That(await other.GetAsync("k", "unused"), Is.EqualTo("old"));
        Assert.That(await other.GetAsync("bystander", "unused"), Is.EqualTo("old"));
        Assert.That(other.Peek("k"), Is.EqualTo("old"));

        await ChangeAsync(one, change);

        Assert.That(one.Peek("k"), Is.EqualTo(change == "set" ? "new" : null), "the writer knows at once");
        await Patience.UntilAsync(() => other.Peek("k") is null && (change != "*" || other.Peek("bystander") is null));
        Assert.That(await other.GetAsync("k", "made"), Is.EqualTo(change == "set" ? "new" : "made"));
        Assert.That(await other.GetAsync("bystander", "made"), Is.EqualTo(change == "*" ? "made" : "old"));
        Assert.That(one.Log + other.Log, Is.Empty);
    }

    [Test]
    public async Task HybridCache_ChangedWhileAFactoryRuns_KeepsItsValueNowhere(
        [Values("set", "key", "tag", "*")] string change)
    {
        using CacheInstance one = new(_one), other = new(_other);
        (Task<string> call, TaskCompletionSource<string> value) = await other.BeginAsync("k", "b");
        // Without its watch, only the store can refuse the value.
        other.Link.HoldsWatches = true;
        await ChangeAsync(one, change);
        int offers = other.Link.Transactions;

        value.SetResult("stale");
        await Patience.UntilAsync(() => other.Link.Transactions > offers);
        other.Link.HoldsWatches = false;

        Assert.That(await call, Is.EqualTo("stale"), "its caller came before the change");
        Assert.That(other.Peek("k"), Is.Null);
        Assert.That(await other.GetAsync("k", "made"), Is.EqualTo(change == "set" ? "new" : "made"));
    }

    [Test]
    public async Task HybridCache_CutOffUntilItsWatchIsCompacted_EmptiesItsMemory()
    {
        using CacheInstance one = new(_one), other = new(_other);
        await other.GetAsync("k", "old");
        other.Link.IsCut = true;
        await one.Cache.RemoveAsync("k");
        await CompactBehindAsync(other.Link);
        Assert.That(other.Peek("k"), Is.EqualTo("old"));

        other.Link.IsCut = false;

        await Patience.UntilAsync(() => other.Peek("k") is null);
        Assert.That(other.Log, Does.Contain("may have missed removals"));
    }

    [Test]
    public async Task HybridCache_WithoutRoomForRemovals_WritesNothingAndServesNothingStale(
        [Values("set", "key", "tag", "*")] string change)
    {
        using CacheInstance one = new(_one), other = new(_other);
        await other.GetAsync("k", "old", "b");
        one.Link.Space = other.Link.Space = new StoreSpace(UsedBytes: 900_000, CapacityBytes: 1_000_000);

        await ChangeAsync(one, change);
        await Patience.UntilAsync(() => other.Peek("k") is null);

        long paused = (await _one.RangeAsync(KeyRange.All)).Revision;
        for (int round = 0; round < 3; round++)
        {
            Assert.That(await other.GetAsync("k", $"{round}", "b"), Is.EqualTo($"{round}"));
            await ChangeAsync(one, change);
        }

        Assert.That((await _one.RangeAsync(KeyRange.All)).Revision.Value, Is.EqualTo(paused));
        Assert.That(one.Log, Does.Contain("the cache is paused"));
    }

    [Test]
    public async Task Backplane_InTwoProgramsThatSendAtOnce_GivesAllClientsOneOrder()
    {
        await using HubInstance one = await HubInstance.StartAsync(_one), other = await HubInstance.StartAsync(_other);
        HubListener near = await one.ConnectAsync(), far = await other.ConnectAsync();
        for (int round = 0; round < 20; round++)
        {
            await Task.WhenAll(one.Clients.All.SendAsync("Hear", "left"), other.Clients.All.SendAsync("Hear", "right"));
        }

        await one.Clients.All.SendAsync("Hear", "all");
        await other.Clients.Client(far.Id).SendAsync("Hear", "last");
        await one.Clients.Client(near.Id).SendAsync("Hear", "last");

        Assert.That(
            await far.HearUntilAsync("last"), Has.Length.EqualTo(41).And.EqualTo(await near.HearUntilAsync("last")));
    }

    [Test]
    public async Task Space_OfTheStore_IsKnown()
    {
        StoreSpace space = await ((IMeasuredStore)_one).MeasureAsync();
        Assert.That(space.FindShortage(SpaceUse.Entries, 0), Is.Null);
        Assert.That(space.CapacityBytes == 2L << 30, Is.EqualTo(_servers is not null), "only servers have a quota");
    }

    [Test]
    public async Task Backplane_BetweenTwoPrograms_CarriesMessagesGroupsAndResults()
    {
        await using HubInstance one = await HubInstance.StartAsync(_one), other = await HubInstance.StartAsync(_other);
        HubListener listener = await other.ConnectAsync("ann");
        listener.Connection.On("Double", static (int number) => 2 * number);
        string[] burst = [.. Enumerable.Range(0, 200).Select(static number => $"{number}")];

        await Task.WhenAll(burst.Select(text => one.Clients.User("ann").SendAsync("Hear", text)));
        await one.Groups.AddToGroupAsync(listener.Id, "crew");
        one.Link.LoseResponse();
        await one.Clients.Group("crew").SendAsync("Hear", "once");
        int doubled = await one.Clients.Client(listener.Id).InvokeAsync<int>("Double", 21, CancellationToken.None);
        await one.Clients.All.SendAsync("Hear", "last");

        Assert.That(await listener.HearUntilAsync("last"), Is.EqualTo(burst.Append("once")));
        Assert.That(doubled, Is.EqualTo(42));
        Assert.That(one.Link.Refused, Is.EqualTo(1));
        Assert.That((await _one.RangeAsync(KeyRange.All)).Count, Is.EqualTo(2), "one key for each instance");
        await Task.WhenAll(one.DisposeAsync().AsTask(), other.DisposeAsync().AsTask());
        await Patience.UntilAsync(() => _one.Range(KeyRange.All).Count == 0);
    }

    [Test]
    public async Task Backplane_CutOffUntilItsWatchIsCompacted_MakesItsClientsReconnect()
    {
        await using HubInstance one = await HubInstance.StartAsync(_one), other = await HubInstance.StartAsync(_other);
        HubListener listener = await other.ConnectAsync();
        await one.Clients.All.SendAsync("Hear", "first");
        await listener.HearUntilAsync("first");
        other.Link.IsCut = true;
        await one.Clients.All.SendAsync("Hear", "missed");
        await CompactBehindAsync(other.Link);

        other.Link.IsCut = false;

        await Patience.UntilAsync(() => listener.Reconnects == 1);
        await listener.JoinAsync("lobby");
        await one.Clients.All.SendAsync("Hear", "last");
        Assert.That(await listener.HearUntilAsync("last"), Is.EqualTo(["first"]));
        Assert.That(other.Log, Does.Contain("may have missed messages").And.Contain("closed its 1 connections"));
    }

    private static ValueTask ChangeAsync(CacheInstance instance, string change) => change switch
    {
        "set" => instance.Cache.SetAsync("k", "new"),
        "key" => instance.Cache.RemoveAsync("k"),
        "tag" => instance.Cache.RemoveByTagAsync("b"),
        _ => instance.Cache.RemoveByTagAsync("*"),
    };

    private async Task CompactBehindAsync(UnreliableStore link)
    {
        await Patience.UntilAsync(() => link.HasHeldAChange);
        await _other.CompactAsync((await _one.PutAsync("later", "")).Revision);
    }
}
