using Keelson.Store;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;

namespace Keelson.StoreServer.Tests.Upgrades;

/// <summary>Goal: a store opens that the first program with a compressed history has written.</summary>
/// <remarks>
/// An embedded store got <see cref="Ships"/> single puts, and then a key <c>noise</c> with 3,000 random bytes. It has a
/// closed and an open segment. Both have a dictionary, and the second has a block that is not compressed.
/// </remarks>
internal sealed class CompressedFormatTests
{
    private const int Ships = 300;

    [Test]
    public async Task Store_OpenedTwice_HasAllOfIt_AndTakesMore()
    {
        string parent = Directory.CreateTempSubdirectory("keelson-upgrade-").FullName;
        string directory = StoredData.Unpack("compressed-format", "stopped", parent);
        for (int start = 0; start < 2; start++)
        {
            await using KeyValueStore store = KeyValueStore.Open(directory);
            Assert.That(
                store.Range(KeyRange.Prefix("ships/")).KeyValues.Select(static ship => $"{ship.Value}"),
                Is.EqualTo(Enumerable.Range(0, Ships + start).Select(Ship)));
            Assert.That(store.Get("noise")!.Value.Length, Is.EqualTo(3000));
            await store.PutAsync($"ships/{Ships + start}", Ship(Ships + start));
        }

        using (IOwnedDisk disk = RealDisk.Open(directory))
        {
            Assert.That(StoreVerification.Run(disk, static _ => { }), Is.Empty);
            Assert.That(StoreInspection.Describe(disk), Has.Exactly(2).Contains("compressed to"));
        }

        Directory.Delete(parent, recursive: true);
    }

    private static string Ship(int number) =>
        string.Concat(Enumerable.Repeat($"ship {number} carries {number % 7} crates of tea; ", 130));
}
