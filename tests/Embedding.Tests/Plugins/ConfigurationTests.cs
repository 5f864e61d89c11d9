using Keelson.Base.Seams;
using Keelson.Extensions;
using Keelson.Store;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace Keelson.Embedding.Tests.Plugins;

/// <summary>Settings in a store.</summary>
public sealed class ConfigurationTests : StoreFixture
{
    [Test]
    public async Task Settings_InTheStore_AreReadBelowTheirPrefix()
    {
        await Store.PutAsync("config/Logging/LogLevel/Default", "Warning");
        await Store.PutAsync("config/logging/loglevel/default", "Error");
        await Store.PutAsync("other/Name", "no");
        IConfigurationRoot settings = new ConfigurationBuilder().AddKeelsonSettings(Store).Build();
        Assert.That(settings["Logging:LogLevel:Default"], Is.EqualTo("Error"), "the last of both");
        Assert.That(settings.AsEnumerable().Count(static each => each.Value is not null), Is.EqualTo(1));
    }

    [TestCase("config")]
    [TestCase("config/")]
    public async Task Settings_BelowAPrefix_AreThoseBehindItsSlash(string prefix)
    {
        await Store.PutAsync("config/A", "1");
        Assert.That(new ConfigurationBuilder().AddKeelsonSettings(Store, prefix).Build()["A"], Is.EqualTo("1"));
    }

    [Test]
    public async Task Settings_ThatChange_AreReloaded()
    {
        await Store.PutAsync("config/A", "1");
        IConfigurationRoot settings = new ConfigurationBuilder().AddKeelsonSettings(Store).Build();
        await ChangeAsync(settings, () => Store.PutAsync("config/A", "2").AsTask());
        Assert.That(settings["A"], Is.EqualTo("2"));
        await ChangeAsync(settings, () => Store.DeleteAsync("config/A").AsTask());
        Assert.That(settings["A"], Is.Null);
        await Store.CompactAsync(Store.Revision);
        await ChangeAsync(settings, () => Store.PutAsync("config/A", "3").AsTask());
        Assert.That(settings["A"], Is.EqualTo("3"));
    }

    [Test]
    public async Task Setting_WithTwoKeys_FollowsTheLastThatExists()
    {
        await Store.PutAsync("config/a", "last");
        IConfigurationRoot settings = new ConfigurationBuilder().AddKeelsonSettings(Store).Build();
        settings["own"] = "kept";

        await ChangeAsync(settings, () => Store.PutAsync("config/A", "first").AsTask());
        Assert.That(settings["a"], Is.EqualTo("last"));
        await ChangeAsync(settings, () => Store.DeleteAsync("config/a").AsTask());
        Assert.That((settings["a"], settings["own"]), Is.EqualTo(("first", "kept")));
    }

    [Test]
    public async Task Settings_AfterTheirStoreOrThemselvesAreClosed_StayAsTheyAre()
    {
        await Store.PutAsync("config/A", "1");
        var closed = (ConfigurationRoot)new ConfigurationBuilder().AddKeelsonSettings(Store).Build();
        IConfigurationRoot open = new ConfigurationBuilder().AddKeelsonSettings(Store).Build();
        closed.Dispose();
        await ChangeAsync(open, () => Store.PutAsync("config/A", "2").AsTask());
        await Store.DisposeAsync();
        Assert.That((closed["A"], open["A"]), Is.EqualTo(("1", "2")));
    }

    /// <summary>A member of a cluster does so when it takes over the state of another one.</summary>
    [Test]
    public async Task Settings_OfAStoreThatStopsForAMoment_AreStillFollowed() =>
        await FollowAsync((nameof(IKeelsonStore.WatchAsync), 1, new StoreException(StoreError.Stopped)));

    [Test]
    public async Task Settings_ThatCannotBeReadForAMoment_AreStillFollowed() => await FollowAsync(
        (nameof(IKeelsonStore.WatchAsync), 1, new StoreException(StoreError.Compacted)),
        (nameof(IKeelsonStore.Range), 2, new StoreDiskException(DiskError.Failed, "too many open files")));

    /// <summary>So does a wrong setting with options that are checked: somebody has to be able to mend it.</summary>
    [Test]
    public async Task Settings_WhoseReaderThrows_AreStillFollowed()
    {
        IConfigurationRoot settings = new ConfigurationBuilder().AddKeelsonSettings(Store).Build();
        using (ChangeToken.OnChange(settings.GetReloadToken, static () => throw new FormatException("not a number")))
        {
            await ChangeAsync(settings, () => Store.PutAsync("config/A", "one").AsTask());
        }

        await ChangeAsync(settings, () => Store.PutAsync("config/A", "1").AsTask());
        Assert.That(settings["A"], Is.EqualTo("1"));
    }

    [Test]
    public async Task Settings_ReadByTwoAtOnce_AreTheNewest()
    {
        using var hasRead = new ManualResetEventSlim();
        using var mayReturn = new ManualResetEventSlim();
        bool holds = false;
        IKeelsonStore store = HookedStore.Create(Store, call =>
        {
            if (call == nameof(IKeelsonStore.Range) && Interlocked.Exchange(ref holds, false))
            {
                hasRead.Set();
                mayReturn.Wait();
            }
        });
        IConfigurationRoot settings = new ConfigurationBuilder().AddKeelsonSettings(store).Build();
        Volatile.Write(ref holds, true);
        var reload = Task.Run(settings.Reload);
        Assert.That(hasRead.Wait(TimeSpan.FromSeconds(30)), Is.True);
        await Store.PutAsync("config/A", "1");
        // The one who follows the store reads the new setting now, or waits until the other one is done.
        SpinWait.SpinUntil(() => settings["A"] == "1", TimeSpan.FromMilliseconds(100));
        mayReturn.Set();
        await reload;
        Assert.That(() => settings["A"], Is.EqualTo("1").After(10).Seconds.PollEvery(5).MilliSeconds);
    }

    /// <param name="faults">Each fails one call of a method, counted from 1.</param>
    private async Task FollowAsync(params (string Method, int Call, Exception Error)[] faults)
    {
        Dictionary<string, int> calls = [];
        IKeelsonStore store = HookedStore.Create(Store, called =>
        {
            int call = calls[called] = calls.GetValueOrDefault(called) + 1;
            if (Array.Find(faults, fault => (fault.Method, fault.Call) == (called, call)).Error is { } error)
            {
                throw error;
            }
        });
        IConfigurationRoot settings = new ConfigurationBuilder().AddKeelsonSettings(store).Build();
        await Store.PutAsync("config/A", "1");
        Assert.That(() => settings["A"], Is.EqualTo("1").After(30).Seconds.PollEvery(5).MilliSeconds);
    }

    private static async Task ChangeAsync(IConfigurationRoot settings, Func<Task> change)
    {
        var reloaded = new TaskCompletionSource();
        using IDisposable registration = ChangeToken.OnChange(settings.GetReloadToken, () => reloaded.TrySetResult());
        await change();
        await WithTimeoutAsync(reloaded.Task);
    }
}
