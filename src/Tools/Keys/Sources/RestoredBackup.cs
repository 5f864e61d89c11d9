using Keelson.Hosting;
using Keelson.Store;
using Keelson.Store.Host.Backups;
using Keelson.Tools.Backups;
using Keelson.Tools.Processes;
using Keelson.Tools.Progress;
using Keelson.Tools.Stores;

namespace Keelson.Tools.Keys.Sources;

/// <summary>Reads a backup by restoring it into a temporary folder, which goes when the store is closed.</summary>
internal static class RestoredBackup
{
    public static Task<OpenedStore> OpenFileAsync(string file, CancellationToken stop) =>
        OpenAsync(directory => RestoreFileAsync(file, directory, stop).AsTask());

    public static Task<OpenedStore> OpenMomentAsync(
        RestoreInput input, BackupLocation folder, CancellationToken stop) => OpenAsync(async directory =>
        {
            (RestoredMoment moment, _) = await input.RestoreOf(folder, stop)
                .RunAsync(directory, file => RestoreFileAsync(file, directory, stop));
            RestoreReport.Write(moment, Console.Error);
        });

    private static ValueTask<RestoreResult> RestoreFileAsync(string file, string directory, CancellationToken stop) =>
        KeyValueStore.RestoreAsync(file, directory, new RestoreOptions { Progress = new RestoreProgress() }, stop);

    private static async Task<OpenedStore> OpenAsync(Func<string, Task> restore)
    {
        var parts = new DisposalStack();
        try
        {
            string directory = Path.Combine(parts.Push(new ScratchFolder("keelson-keys-")).Path, "store");
            await restore(directory);
            KeyValueStore store = parts.Push(KeyValueStore.OpenReadOnly(directory, StoppedStore.Options));
            return new OpenedStore(store, parts.DisposeAsync) { IsAtRest = true };
        }
        catch
        {
            await parts.DisposeAsync();
            throw;
        }
    }
}
