using Keelson.Base.Seams;
using Keelson.Store.Host.Disk;

namespace Keelson.Store.Tests.Host;

/// <summary>A store that is only read shows what it would show after a real recovery.</summary>
public sealed class ReadOnlyStoreTests
{
    private string _directory = null!;

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-read-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Store_WithALargeDeletionAndACompactionInItsLog_HasTheSameHash()
    {
        var options = new StoreOptions { Tuning = new EngineTuning { LargeRequestKeys = 10 } };
        HistoryHash hash;
        await using (var store = KeyValueStore.Open(_directory, options))
        {
            await Task.WhenAll(Enumerable.Range(0, 600).Select(put => store.PutAsync($"{put % 300}", "v").AsTask()));
            await store.DeleteAsync(KeyRange.Prefix("1"));
            await store.CompactAsync(store.Put("last", "v").Revision, physical: true);
            await store.DeleteAsync(KeyRange.Prefix("2"));
            hash = await store.HashAsync();
        }

        Array.ForEach(Directory.GetFiles(_directory, "root-?"), File.Delete);
        await using var read = KeyValueStore.OpenReadOnly(_directory, options);

        Assert.That(await read.HashAsync(), Is.EqualTo(hash));
        Assert.That(await read.SnapshotAsync(Stream.Null), Is.EqualTo(hash.HashRevision));
    }

    [Test]
    public void Overlay_AfterWritesAndCuts_ReadsLikeAFileThatWasChanged()
    {
        var random = new Random(1);
        var original = new byte[200];
        random.NextBytes(original);
        File.WriteAllBytes(Path.Combine(_directory, "file"), original);
        using var model = new MemoryFile();
        model.Write(0, original);
        using var disk = OverlayDisk.Open(_directory);
        using IDiskFile reader = disk.Open("file", DiskOpenMode.Existing);
        using IDiskFile writer = disk.Open("file", DiskOpenMode.Existing);
        for (int step = 1; step <= 200; step++)
        {
            int offset = random.Next(300);
            foreach (IDiskFile file in (IDiskFile[])[writer, model])
            {
                file.Write(offset, original.AsSpan(step / 2, step % 20));
                if (step % 7 == 0)
                {
                    file.Truncate(300 - offset);
                }
            }

            (byte[] found, byte[] expected, int from) = ([.. original], [.. original], random.Next(300));
            Assert.That(found[..reader.Read(from, found)], Is.EqualTo(expected[..model.Read(from, expected)]));
            Assert.That(reader.Length, Is.EqualTo(model.Length));
        }

        disk.Delete("file");
        Assert.That(File.ReadAllBytes(Path.Combine(_directory, "file")), Is.EqualTo(original));
    }
}
