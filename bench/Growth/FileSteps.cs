using Keelson.Store;

namespace Keelson.Bench.Growth;

/// <summary>The calls that only an embedded store has. They use a store of their own.</summary>
internal static class FileSteps
{
    public static async Task RunAsync(Site site, Meter meter)
    {
        string folder = site.PathOf("own"), backup = site.PathOf("backup"), snapshot = site.PathOf("snapshot.db");
        var options = new StoreOptions { ContinuousBackup = new(backup) };
        await meter.PerItemAsync("ImportAsync with a continuous backup", async () =>
        {
            await using var loaded = KeyValueStore.Open(folder, options);
            await loaded.ImportAsync(meter.Numbers.Select(Shipment.EntryOf));
        });
        await meter.PerCallAsync("Open and DisposeAsync", async _ => await KeyValueStore.Open(folder).DisposeAsync());
        await using (var store = KeyValueStore.Open(folder))
        {
            await meter.PerItemAsync("HashAsync", async () => await store.HashAsync());
            await using FileStream file = File.Create(snapshot);
            await meter.PerItemAsync("SnapshotAsync", async () => await store.SnapshotAsync(file));
        }

        await meter.PerItemAsync(
            "RestoreAsync of a snapshot", async () => await KeyValueStore.RestoreAsync(snapshot, site.PathOf("one")));
        await meter.PerCallAsync("ListBackupSpans", _ => Task.FromResult(KeyValueStore.ListBackupSpans(backup)));
        await meter.PerItemAsync(
            "RestoreAsync of that backup", async () => await KeyValueStore.RestoreAsync(backup, site.PathOf("two")));
    }
}
