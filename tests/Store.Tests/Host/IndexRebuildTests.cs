using Keelson.Base.Identity;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;

namespace Keelson.Store.Tests.Host;

/// <summary>An embedded store finds damage by itself, and rebuilds its index only into what it was.</summary>
public sealed class IndexRebuildTests
{
    private static readonly StoreOptions Options = new()
    {
        Tuning = new EngineTuning
        {
            HistorySegmentBytes = 8 << 10,
            HistoryChunkBytes = 4 << 10,
            MaintenanceInterval = TimeSpan.FromMilliseconds(5),
        },
        Failed = static _ => { },
    };

    private string _folder = null!;

    [SetUp]
    public void SetUp() => _folder = Directory.CreateTempSubdirectory("keelson-rebuild-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_folder, recursive: true);

    [Test]
    public async Task Open_WithoutTreeFiles_HasEveryRevisionAgain([Values] bool isCompacted)
    {
        string before = await FillAsync(isCompacted);
        Array.ForEach(Directory.GetFiles(_folder, "tree-*"), File.Delete);

        await using (var store = KeyValueStore.Open(_folder, Options))
        {
            Assert.That(Describe(store), Is.EqualTo(before));
            await store.PutAsync("after", "the rebuild");
        }

        using IOwnedDisk disk = RealDisk.Open(_folder);
        Assert.That(StoreVerification.Run(disk, static _ => { }), Is.Empty);
    }

    [Test]
    public async Task Open_WithoutRoomForTheRebuild_SaysSo_AndSucceedsWithRoom()
    {
        string before = await FillAsync(isCompacted: false);
        Array.ForEach(Directory.GetFiles(_folder, "tree-*"), File.Delete);
        StoreOptions full = Options with { Tuning = Options.Tuning with { DiskReserveBytesMin = 1L << 60 } };

        Assert.That(
            () => KeyValueStore.Open(_folder, full),
            Throws.TypeOf<StoreDamageException>().With.Message.Contains("free space and start again"));

        await using var store = KeyValueStore.Open(_folder, Options);
        Assert.That(Describe(store), Is.EqualTo(before));
    }

    [TestCase("tree-*", true)]
    [TestCase("history-*", false)]
    public async Task Scrub_OfAStoreThatNobodyUses_NamesTheDamage_AndTheNextOpenKnowsIt(string files, bool isCured)
    {
        string before = await FillAsync(isCompacted: false);
        string file = Directory.GetFiles(_folder, files).Min()!;
        byte[] bytes = await File.ReadAllBytesAsync(file);
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);

        StoreOptions scrubbing = Options with { ScrubInterval = TimeSpan.FromSeconds(0.1) };
        await using (var store = KeyValueStore.Open(_folder, scrubbing))
        {
            await TestWait.UntilAsync(() => store.Damage is not null, "the damage");
            Assert.That(store.Damage!.File, Is.EqualTo(Path.GetFileName(file)));
        }

        await using var again = KeyValueStore.Open(_folder, Options);
        Assert.That(again.Damage is null && Describe(again) == before, Is.EqualTo(isCured));
    }

    /// <summary>The put lies among live keys, and the deletion among garbage, which reclaim drops.</summary>
    [Test]
    public async Task Open_WhereTheHistoryWouldReviveAKey_RefusesAndChangesNothing([Values] bool isCreatedAgain)
    {
        await using (var store = KeyValueStore.Open(_folder, Options))
        {
            await store.PutAsync("deleted", "");
            for (int number = 0; number < 200; number++)
            {
                await store.PutAsync(number < 20 ? $"live {number}" : "garbage", new string('x', 1000));
                if (number == 100)
                {
                    await store.DeleteAsync(KeyRange.Single("deleted"));
                }
            }

            Revision compact = store.Revision;
            await store.PutAsync(isCreatedAgain ? "deleted" : "another", "");
            await store.CompactAsync(compact, physical: true);
            await TestWait.UntilAsync(
                () => Directory.GetFiles(_folder).Select(Path.GetFileName).Count(RootRecord.MayName!) is > 0 and < 12
                    && File.Exists($"{_folder}/root-1"),
                "reclaim");
        }

        Array.ForEach(Directory.GetFiles(_folder, "tree-*"), File.Delete);
        string[] before = Directory.GetFiles(_folder);

        Assert.Throws<StoreDamageException>(() => KeyValueStore.Open(_folder, Options));
        Assert.That(Directory.GetFiles(_folder), Is.EquivalentTo(before));
    }

    private static string Describe(KeyValueStore store) => string.Join(
        '\n',
        from back in Enumerable.Range(0, 20)
        let revision = new Revision(store.Revision.Value - back)
        from pair in store.Range(new RangeQuery { Keys = KeyRange.All, Revision = revision }).KeyValues
        select $"{revision} {pair}");

    private async Task<string> FillAsync(bool isCompacted)
    {
        await using var store = KeyValueStore.Open(_folder, Options with { Tuning = EngineTuning.Default });
        for (int number = 0; number < 300; number++)
        {
            await store.PutAsync($"key {number % 200}", $"{number}");
            if (number % 7 == 0)
            {
                await store.DeleteAsync(KeyRange.Single($"key {number / 2}"));
            }
        }

        if (isCompacted)
        {
            await store.CompactAsync(new Revision(store.Revision.Value - 20), physical: true);
        }

        return Describe(store);
    }
}
