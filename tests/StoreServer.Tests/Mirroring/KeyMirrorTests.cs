using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.EtcdServer.Mirroring;

namespace Keelson.StoreServer.Tests.Mirroring;

/// <summary>A mirror between two running stores; each test has a prefix of its own.</summary>
[Category("Long")]
public sealed class KeyMirrorTests
{
    private TestNode _from = null!;
    private TestNode _to = null!;
    private EtcdClient _source = null!;
    private EtcdClient _target = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _from = await TestNode.StartAsync();
        _to = await TestNode.StartAsync("--max-txn-ops", "16");
        _source = new EtcdClient(_from.Channel);
        _target = new EtcdClient(_to.Channel);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _from.DisposeAsync();
        await _to.DisposeAsync();
    }

    [Test]
    public async Task Copy_OfManyKeys_TakesSeveralTransactions()
    {
        for (int index = 0; index < 40; index++)
        {
            await PutAsync(_source, $"many/{index:00}", $"{index}");
        }

        MirrorProgress end = await RunAsync("many/", static options => options with { Follows = false });
        Assert.That(end.Written, Is.EqualTo(40));
        Assert.That(await ReadAsync(_target, "many/"), Is.EqualTo(await ReadAsync(_source, "many/")));
    }

    [Test]
    public async Task Copy_OfLargeValues_ReadsFewAtATime_FromTheFirstPageOn()
    {
        const int keys = 12;
        for (int index = 0; index < keys; index++)
        {
            await PutAsync(_source, $"heavy/{index:00}", new string('v', 1 << 20));
        }

        IKeyValueStore source = SlowPages.Create(_source, static () => Task.CompletedTask);
        byte[] prefix = "heavy/"u8.ToArray();
        var options = new MirrorOptions { Keys = new MirrorKeys(prefix, prefix), OperationsMax = 16, Follows = false };
        MirrorProgress end =
            await new KeyMirror(source, _target, options).RunAsync(Task.CompletedTask, CancellationToken.None);
        Assert.That(end.Written, Is.EqualTo(keys));
        Assert.That(((SlowPages)source).KeysMax, Is.InRange(1, keys - 1));
    }

    [Test]
    public async Task Copy_OntoKeys_NeedsAPermissionAndMakesThemEqual()
    {
        await PutAsync(_source, "full/a", "1");
        await PutAsync(_source, "full/b", "2");
        await PutAsync(_target, "full/b", "2");
        await PutAsync(_target, "full/c", "3");
        MirrorException? refusal = await Assert.ThrowsAsync<MirrorException>(
            () => RunAsync("full/", static options => options with { Follows = false }));
        Assert.That(refusal!.Message, Does.Contain("has 2 keys already").And.Contain("--replace"));
        Assert.That(await ReadAsync(_target, "full/"), Is.EqualTo("full/b=2 full/c=3"));

        var copied = new TaskCompletionSource<MirrorProgress>();
        var progress = new Progress<MirrorProgress>(report => copied.TrySetResult(report));
        MirrorProgress end = await RunAsync(
            "full/", options => options with { Follows = false, Replaces = true, Progress = progress });
        Assert.That(await copied.Task, Has.Property("Compared").EqualTo(2).And.Property("Total").EqualTo(2));
        Assert.That(end.Written, Is.EqualTo(2), "one put and one deletion: the equal key stays");
        Assert.That(await ReadAsync(_target, "full/"), Is.EqualTo("full/a=1 full/b=2"));

        refusal = await Assert.ThrowsAsync<MirrorException>(
            () => RunAsync("full/", static options => options with { Follows = false }));
        Assert.That(refusal!.Message, Does.Contain("already; --replace copies again"));
    }

    [Test]
    public async Task Mirror_ThatIsStartedAgain_GoesOnWhereItStopped()
    {
        await PutAsync(_source, "again/a", "1");
        await RunAsync("again/");
        await PutAsync(_source, "again/b", "2");
        await DeleteAsync(_source, "again/a");
        MirrorProgress end = await RunAsync("again/");
        Assert.That(end.Written, Is.EqualTo(2));
        Assert.That(await ReadAsync(_target, "again/"), Is.EqualTo("again/b=2"));
    }

    /// <summary>Both nodes have the same flags, and so the same cluster ID, as a restored source has.</summary>
    [TestCase(0, "the source has no revision 4")]
    [TestCase(5, "the key back/0 differs")]
    public async Task Mirror_WhoseSourceWentBack_ChangesNothing(int newWrites, string cause)
    {
        await using TestNode first = await TestNode.StartAsync();
        await using TestNode second = await TestNode.StartAsync();
        await using TestNode standby = await TestNode.StartAsync();
        (EtcdClient lost, EtcdClient restored, EtcdClient target) =
            (new(first.Channel), new(second.Channel), new(standby.Channel));
        Task MirrorAsync(EtcdClient source, bool replaces = false) =>
            new KeyMirror(source, target, new() { Replaces = replaces }).RunAsync(Task.CompletedTask, default);
        for (int index = 0; index < 3; index++)
        {
            await PutAsync(lost, $"back/{index}", "old");
        }

        await MirrorAsync(lost);
        for (int index = 0; index < newWrites; index++)
        {
            await PutAsync(restored, $"back/{index}", "new");
        }

        MirrorException? refusal = await Assert.ThrowsAsync<MirrorException>(() => MirrorAsync(restored));
        Assert.That(refusal!.Message, Does.Contain(cause));
        Assert.That(refusal.IsTransient, Is.False);
        Assert.That(await ReadAsync(target, "back/"), Is.EqualTo(await ReadAsync(lost, "back/")));

        await MirrorAsync(restored, replaces: true);
        Assert.That(await ReadAsync(target, "back/"), Is.EqualTo(await ReadAsync(restored, "back/")));
    }

    [Test]
    public async Task Mirror_FromARevision_RefusesATargetThatLacksTheEarlierKeys()
    {
        Revision imported = await PutAsync(_source, "emptied/a", "1");
        await PutAsync(_source, "emptied/b", "2");
        MirrorException? refusal = await Assert.ThrowsAsync<MirrorException>(
            () => RunAsync("emptied/", options => options with { Start = imported.Next() }));
        Assert.That(refusal!.Message, Does.Contain("the key emptied/a differs"));

        await PutAsync(_target, "emptied/a", "from an earlier import");
        await Assert.ThrowsAsync<MirrorException>(
            () => RunAsync("emptied/", options => options with { Start = imported.Next() }));

        await PutAsync(_target, "emptied/a", "1");
        await RunAsync("emptied/", options => options with { Start = imported.Next() });
        Assert.That(await ReadAsync(_target, "emptied/"), Is.EqualTo("emptied/a=1 emptied/b=2"));
    }

    [Test]
    public async Task Mirror_FromALaterRevision_IgnoresThePositionOfAnEarlierMirror()
    {
        await PutAsync(_source, "second/a", "1");
        await RunAsync("second/");
        await PutAsync(_target, "second/a", "2");
        Revision equal = await PutAsync(_source, "second/a", "2");
        MirrorProgress end = await RunAsync("second/", options => options with { Start = equal.Next() });
        Assert.That(end.Written, Is.Zero);
    }

    [Test]
    public async Task Mirror_WhoseSourceWasRestoredWithAJump_DeletesNothing()
    {
        await using TestNode first = await TestNode.StartAsync();
        string directory = Directory.CreateTempSubdirectory("keelson-node-").FullName;
        await using (TestNode empty = await TestNode.StartInAsync(directory))
        {
            empty.KeepsDirectory = true;
        }

        await using TestNode second = await TestNode.StartInAsync(
            directory, "--force-new-cluster", "--force-new-cluster-bump-amount", "1000000000");
        var lost = new EtcdClient(first.Channel);
        await PutAsync(lost, "jumped/a", "1");
        byte[] prefix = "jumped/"u8.ToArray();
        Task MirrorAsync(TestNode source) => new KeyMirror(
            new EtcdClient(source.Channel), _target, new() { Keys = new(prefix, prefix) })
            .RunAsync(Task.CompletedTask, default);
        await MirrorAsync(first);

        MirrorException? refusal = await Assert.ThrowsAsync<MirrorException>(() => MirrorAsync(second));
        Assert.That(refusal!.Message, Does.Contain("lacks the key jumped/a"));
        Assert.That(await ReadAsync(_target, "jumped/"), Is.EqualTo("jumped/a=1"));
    }

    [Test]
    public async Task Mirror_WhoseTargetLosesItsPositionWhileIdle_ReportsNoSuccess()
    {
        await PutAsync(_source, "idle/a", "1");
        var (following, finish) = (new TaskCompletionSource(), new TaskCompletionSource());
        byte[] prefix = "idle/"u8.ToArray();
        var progress = new Progress<MirrorProgress>(_ => following.TrySetResult());
        Task mirror = new KeyMirror(_source, _target, new() { Keys = new(prefix, prefix), Progress = progress })
            .RunAsync(finish.Task, default);
        await following.Task;
        using RangeReply positions = (await _target.RangeAsync(new(MirrorPosition.All), default)).Value!;
        await DeleteAsync(
            _target, Encoding.UTF8.GetString(positions.Values.Single(each => each.Key.Span.EndsWith(prefix)).Key.Span));
        finish.SetResult();

        await Assert.ThatAsync(() => mirror, Throws.TypeOf<MirrorException>().With.Message.Contains("lost writes"));
    }

    [Test]
    public async Task Mirror_ThatWasInterruptedWithinARevision_GoesOn()
    {
        await PutAsync(_source, "within/a", "1");
        await PutAsync(_source, "within/b", "2");
        await RunAsync("within/");
        await _source.DeleteRangeAsync(new DeleteRangeCommand(KeyBounds.Prefix("within/"u8.ToArray())), default);
        await DeleteAsync(_target, "within/a");
        await RunAsync("within/");
        Assert.That(await ReadAsync(_target, "within/"), Is.Empty);
    }

    [Test]
    public async Task Mirror_BehindACompaction_ComparesAllKeys()
    {
        await PutAsync(_source, "compacted/a", "1");
        await PutAsync(_source, "compacted/b", "1");
        await RunAsync("compacted/");
        await PutAsync(_source, "compacted/a", "2");
        Revision last = await PutAsync(_source, "compacted/c", "3");
        await _source.CompactAsync(last, CancellationToken.None);
        MirrorException? lost = await Assert.ThrowsAsync<MirrorException>(() => RunAsync("compacted/"));
        Assert.That(lost!.IsTransient);
        Assert.That(lost.Message, Does.Contain("is compacted; comparing all keys instead"));
        MirrorProgress end = await RunAsync("compacted/");
        Assert.That(end.Written, Is.EqualTo(2));
        Assert.That(await ReadAsync(_target, "compacted/"), Is.EqualTo("compacted/a=2 compacted/b=1 compacted/c=3"));
    }

    /// <summary>A source that was restored with a small rise of its revision looks the same.</summary>
    [Test]
    public async Task Mirror_BehindACompaction_DeletesOnlyWithPermission()
    {
        await PutAsync(_source, "lacking/a", "1");
        await RunAsync("lacking/");
        await DeleteAsync(_source, "lacking/a");
        await _source.CompactAsync(await PutAsync(_source, "lacking/b", "2"), CancellationToken.None);
        MirrorException? refused = await Assert.ThrowsAsync<MirrorException>(() => RunAsync("lacking/"));
        Assert.That(refused!.IsTransient, Is.False);
        Assert.That(refused.Message, Does.Contain("lacks the key lacking/a. The key was either deleted or lost"));
        Assert.That(await ReadAsync(_target, "lacking/"), Is.EqualTo("lacking/a=1"));

        await RunAsync("lacking/", static options => options with { Replaces = true });
        Assert.That(await ReadAsync(_target, "lacking/"), Is.EqualTo("lacking/b=2"));
    }

    [Test]
    public async Task Mirror_BehindACompaction_ChangesNoKeyOfAnotherClient([Values] bool isTargetCompacted)
    {
        string prefix = $"moved-{isTargetCompacted}/";
        await PutAsync(_source, $"{prefix}a", "1");
        await PutAsync(_source, $"{prefix}edited", "1");
        await RunAsync(prefix);
        await PutAsync(_target, $"{prefix}earlier", "1");
        await PutAsync(_target, $"{prefix}edited", "2");
        await PutAsync(_source, $"{prefix}a", "2");
        await RunAsync(prefix);
        Revision last = await PutAsync(_target, $"{prefix}later", "1");
        if (isTargetCompacted)
        {
            await _target.CompactAsync(last, CancellationToken.None);
        }

        string before = await ReadAsync(_target, prefix);
        await PutAsync(_source, $"{prefix}a", "3");
        await CompactSourceAsync(prefix);
        for (int attempt = 0; attempt < 2; attempt++)
        {
            MirrorException? refused = await Assert.ThrowsAsync<MirrorException>(() => RunAsync(prefix));
            Assert.That(refused!.IsTransient, Is.False);
            Assert.That(
                refused.Message, Does.Contain($": {prefix}earlier, {prefix}edited, {prefix}later; with --replace"));
        }

        Assert.That(await ReadAsync(_target, prefix), Is.EqualTo(before));
        await RunAsync(prefix, static options => options with { Replaces = true });
        Assert.That(await ReadAsync(_target, prefix), Is.EqualTo(await ReadAsync(_source, prefix)));
    }

    /// <summary>The copy takes several transactions, and others write elsewhere on the target.</summary>
    [Test]
    public async Task Mirror_BehindACompaction_OverwritesItsOwnKeys([Values] bool isTargetCompacted)
    {
        string prefix = $"own-{isTargetCompacted}/";
        for (int index = 0; index < 50; index++)
        {
            await PutAsync(_source, $"{prefix}{index:00}", "1");
        }

        await RunAsync(prefix);
        Revision last = await PutAsync(_target, "elsewhere", "1");
        if (isTargetCompacted)
        {
            await _target.CompactAsync(last, CancellationToken.None);
        }

        for (int index = 0; index < 50; index++)
        {
            await PutAsync(_source, $"{prefix}{index:00}", "2");
        }

        await CompactSourceAsync(prefix);
        await RunAsync(prefix);
        Assert.That(await ReadAsync(_target, prefix), Is.EqualTo(await ReadAsync(_source, prefix)));
    }

    [Test]
    public async Task FirstCopy_RunningOrInterrupted_DeletesNoKeyOfAnotherClient()
    {
        await PutAsync(_source, "first/a", "1");
        IKeyValueStore source = SlowPages.Create(_source, () => PutAsync(_target, "first/mine", "1"));
        byte[] prefix = "first/"u8.ToArray();
        var options = new MirrorOptions { Keys = new MirrorKeys(prefix, prefix), Follows = false };
        for (int attempt = 0; attempt < 2; attempt++)
        {
            MirrorException? refused = await Assert.ThrowsAsync<MirrorException>(
                () => new KeyMirror(source, _target, options).RunAsync(Task.CompletedTask, CancellationToken.None));
            Assert.That(refused!.Message, Does.Contain("first/mine; with --replace"));
        }

        await DeleteAsync(_target, "first/mine");
        await RunAsync("first/");
        Assert.That(await ReadAsync(_target, "first/"), Is.EqualTo("first/a=1"));
    }

    [Test]
    public async Task Lease_OfAKey_HasItsIdAtTheTarget()
    {
        LeaseId lease = (await _source.LeaseGrantAsync(default, 500, CancellationToken.None)).Value!.Lease;
        await PutAsync(_source, "leased/a", "1", lease);
        await RunAsync("leased/");
        LeaseReply copy = (await _target.LeaseTimeToLiveAsync(lease, withKeys: true, CancellationToken.None)).Value!;
        Assert.That(copy.GrantedTtlSeconds, Is.EqualTo(500));
        Assert.That(Encoding.UTF8.GetString(copy.Keys.Single().Span), Is.EqualTo("leased/a"));

        // It ends at the target while no mirror runs.
        await _target.LeaseRevokeAsync(lease, CancellationToken.None);
        Assert.That(await ReadAsync(_target, "leased/"), Is.Empty);
        await RunAsync("leased/");
        Assert.That(await ReadAsync(_target, "leased/"), Is.EqualTo("leased/a=1"));
    }

    /// <summary>Copying takes longer than the lease lives, and only the source's is renewed by its client.</summary>
    [Test]
    public async Task Lease_ThatEndsAtTheTargetDuringTheCopy_IsGrantedAgain()
    {
        LeaseId lease = (await _source.LeaseGrantAsync(default, 500, CancellationToken.None)).Value!.Lease;
        await PutAsync(_source, "slow/a", "1", lease);
        var time = new ShiftedTime();
        IKeyValueStore source = SlowPages.Create(_source, async () =>
        {
            time.Date = TimeSpan.FromSeconds(501);
            await _target.LeaseRevokeAsync(lease, CancellationToken.None);
        });
        byte[] prefix = "slow/"u8.ToArray();
        var options = new MirrorOptions { Keys = new MirrorKeys(prefix, prefix), Follows = false, Time = time };
        await new KeyMirror(source, _target, options).RunAsync(Task.CompletedTask, CancellationToken.None);
        Assert.That(await ReadAsync(_target, "slow/"), Is.EqualTo("slow/a=1"));
    }

    [Test]
    public async Task Mirror_OfAStoreOntoItself_IsRefusedUnlessTheKeysDiffer()
    {
        Revision first = await PutAsync(_source, "self/a", "1");
        var keys = new MirrorKeys("self/"u8.ToArray(), "self/"u8.ToArray());
        var options = new MirrorOptions { Keys = keys, Start = first };
        MirrorException? refusal = await Assert.ThrowsAsync<MirrorException>(
            () => new KeyMirror(_source, _source, options).RunAsync(Task.CompletedTask, CancellationToken.None));
        Assert.That(refusal!.Message, Does.StartWith("the target is the source"));
        Assert.That(refusal.IsTransient, Is.False);

        options = new MirrorOptions
        {
            Keys = keys with { TargetPrefix = "other/"u8.ToArray() },
            Follows = false,
            Replaces = true,
        };
        await new KeyMirror(_source, _source, options).RunAsync(Task.CompletedTask, CancellationToken.None);
        Assert.That(await ReadAsync(_source, "other/"), Is.EqualTo("other/a=1"));
    }

    /// <summary>They sent each change back and forth, and undid later ones.</summary>
    [TestCase("both/")]
    [TestCase("")]
    public async Task Mirrors_InOppositeDirections_DoNotBothGoOn(string prefix)
    {
        await using TestNode one = await TestNode.StartAsync();
        await using TestNode other = await TestNode.StartAsync();
        var there = new EtcdClient(one.Channel);
        var back = new EtcdClient(other.Channel);
        byte[] name = Encoding.UTF8.GetBytes(prefix);
        var options = new MirrorOptions { Keys = new MirrorKeys(name, name), Start = new Revision(2) };
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var finish = new TaskCompletionSource();
        async Task<Task<MirrorProgress>> StartAsync(EtcdClient from, EtcdClient to)
        {
            var following = new TaskCompletionSource();
            var progress = new Progress<MirrorProgress>(_ => following.TrySetResult());
            Task<MirrorProgress> mirror =
                new KeyMirror(from, to, options with { Progress = progress }).RunAsync(finish.Task, timeout.Token);
            await following.Task.WaitAsync(timeout.Token);
            return mirror;
        }

        Task<MirrorProgress>[] mirrors = await Task.WhenAll(StartAsync(there, back), StartAsync(back, there));
        Revision last = default;
        while (!mirrors.Any(static mirror => mirror.IsCompleted))
        {
            last = await PutAsync(there, "both/a", $"{last}");
            await Task.Yield();
        }

        Task<MirrorProgress> ended = await Task.WhenAny(mirrors);
        MirrorException? refusal = await Assert.ThrowsAsync<MirrorException>(() => ended);
        Assert.That(refusal!.Message, Does.StartWith("another mirror copies from the target to the source"));
        Assert.That(refusal.IsTransient, Is.False);
        finish.SetResult();
        await mirrors.Single(mirror => mirror != ended);
        Assert.That(await ReadAsync(back, "both/"), Is.EqualTo(await ReadAsync(there, "both/")));
    }

    /// <summary>The second finds a position beside each change, as if it had an opposite one.</summary>
    [Test]
    public async Task Mirrors_OneBehindTheOther_GoOn()
    {
        await using TestNode end = await TestNode.StartAsync();
        var last = new EtcdClient(end.Channel);
        byte[] name = "chain/"u8.ToArray();
        var options = new MirrorOptions { Keys = new MirrorKeys(name, name) };
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var finish = new TaskCompletionSource();
        Task first = new KeyMirror(_source, _target, options).RunAsync(finish.Task, timeout.Token);
        Task second = new KeyMirror(_target, last, options).RunAsync(finish.Task, timeout.Token);
        for (int index = 0; await ReadAsync(last, "chain/") != "chain/a=1"; index++)
        {
            await PutAsync(_source, "chain/a", index < 100 ? "0" : "1");
            timeout.Token.ThrowIfCancellationRequested();
        }

        finish.SetResult();
        await first;
        await second;
    }

    /// <summary>Each has to copy what is there, not go on where the other stopped.</summary>
    [Test]
    public async Task Mirrors_OfTheSameKeysToSeveralPlaces_AreCompleteEach()
    {
        await PutAsync(_source, "spread/a", "1");
        foreach (string place in new[] { "spread/", "one/", "two/" })
        {
            await RunAsync("spread/", options => options with
            {
                Follows = false,
                Keys = options.Keys with { TargetPrefix = Encoding.UTF8.GetBytes(place) },
            });
            Assert.That(await ReadAsync(_target, place), Is.EqualTo($"{place}a=1"));
        }
    }

    /// <summary>Older programs had one position for all places.</summary>
    [Test]
    public async Task Mirror_OfAnOlderProgram_GoesOnWithAnotherPrefix()
    {
        await PutAsync(_source, "before/a", "1");
        await RunElsewhereAsync();
        const string positions = "keelson/mirror/";
        var command = new RangeCommand(KeyBounds.Prefix(Encoding.UTF8.GetBytes(positions)));
        using RangeReply stored = (await _target.RangeAsync(command, CancellationToken.None)).Value!;
        StoredValue own = stored.Values.Single(static value => value.Key.Span.EndsWith("before/after/"u8));
        string cluster = Encoding.UTF8.GetString(own.Key.Span)[positions.Length..].Split(':')[0];
        await PutAsync(_target, $"{positions}{cluster}/before/", Encoding.UTF8.GetString(own.Value.Span));
        await DeleteAsync(_target, Encoding.UTF8.GetString(own.Key.Span));

        await PutAsync(_source, "before/b", "2");
        await RunElsewhereAsync();
        Assert.That(await ReadAsync(_target, "after/"), Is.EqualTo("after/a=1 after/b=2"));

        Task RunElsewhereAsync() => RunAsync("before/", static options => options with
        {
            Keys = options.Keys with { TargetPrefix = "after/"u8.ToArray() },
        });
    }

    [Test]
    public async Task Prefix_MayDifferAtTheTarget()
    {
        await PutAsync(_source, "here/a", "1");
        await RunAsync("here/", static options => options with
        {
            Keys = options.Keys with { TargetPrefix = "there/"u8.ToArray() },
        });
        Assert.That(await ReadAsync(_target, "there/"), Is.EqualTo("there/a=1"));
        Assert.That(await ReadAsync(_target, "here/"), Is.Empty);
    }

    /// <summary>Also lets the mirror find out, so that its next run compares all keys.</summary>
    private async Task CompactSourceAsync(string prefix)
    {
        await _source.CompactAsync(await PutAsync(_source, "unmirrored", "1"), CancellationToken.None);
        MirrorException? lost = await Assert.ThrowsAsync<MirrorException>(() => RunAsync(prefix));
        Assert.That(lost!.IsTransient);
    }

    /// <summary>Runs a mirror until the target has everything.</summary>
    private async Task<MirrorProgress> RunAsync(string prefix, Func<MirrorOptions, MirrorOptions>? change = null)
    {
        byte[] name = Encoding.UTF8.GetBytes(prefix);
        var options = new MirrorOptions { Keys = new MirrorKeys(name, name), OperationsMax = 16 };
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        return await new KeyMirror(_source, _target, change?.Invoke(options) ?? options)
            .RunAsync(Task.CompletedTask, timeout.Token);
    }

    private static async Task<Revision> PutAsync(EtcdClient client, string key, string value, LeaseId lease = default)
    {
        var command = new PutCommand(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value)) { Lease = lease };
        return (await client.PutAsync(command, CancellationToken.None)).Value!.Header.Revision;
    }

    private static async Task DeleteAsync(EtcdClient client, string key) => await client.DeleteRangeAsync(
        new DeleteRangeCommand(KeyBounds.Single(Encoding.UTF8.GetBytes(key))), CancellationToken.None);

    private static async Task<string> ReadAsync(EtcdClient client, string prefix)
    {
        var command = new RangeCommand(KeyBounds.Prefix(Encoding.UTF8.GetBytes(prefix)));
        using RangeReply reply = (await client.RangeAsync(command, CancellationToken.None)).Value!;
        return string.Join(' ', reply.Values.Select(static value =>
            $"{Encoding.UTF8.GetString(value.Key.Span)}={Encoding.UTF8.GetString(value.Value.Span)}"));
    }
}
