using Keelson.Tools.Keys.Lines;
using Keelson.Tools.Keys.Sources;

namespace Keelson.Tools.Keys;

/// <summary>Imports a file or standard input, and says what has become of it.</summary>
internal static class ImportFile
{
    public const string StandardStream = "-";

    public static async Task RunAsync(StoreName target, string path, KeyFormat format, CancellationToken stop)
    {
        string name = path == StandardStream ? "standard input" : path;
        await using Stream input = path == StandardStream ? Console.OpenStandardInput() : Open(path);
        long? total = null;
        if (input.CanSeek)
        {
            // A bad line then changes nothing. A pipe can be read only once.
            total = await CheckAsync(new RecordReader(input, name, format), stop);
            input.Position = 0;
        }

        await using OpenedStore store = await StoreOpener.OpenForWritingAsync(target, stop);
        var import = new RecordImport(
            store.Store, new RecordReader(input, name, format), new KeyProgress("imported", total));
        try
        {
            await import.RunAsync(stop);
        }
        catch (Exception) when (import.Written > 0)
        {
            await Console.Error.WriteLineAsync(
                $"imported the first {KeyProgress.Count(import.Written)}; the import can be repeated from its start",
                CancellationToken.None);
            throw;
        }

        await Console.Error.WriteLineAsync(
            $"imported {KeyProgress.Count(import.Written)}"
            + (import.Expired == 0 ? "" : $", and left out {import.Expired} whose lease had expired")
            + (import.OfIndexes == 0 ? "" : $"; left out {import.OfIndexes} of indexes, which their programs build")
            + (import.OfCachesAndHubs == 0 ? "" : $"; left out {import.OfCachesAndHubs} of caches and hubs")
            + (import.HasLeftOutPageKey ? "; left out the secret for page tokens, since each store has its own" : ""),
            CancellationToken.None);
    }

    private static FileStream Open(string path) => File.Exists(path)
        ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0)
        : throw new IOException($"expected a file to import, found none at {path}: name it after the store");

    private static async Task<long> CheckAsync(RecordReader records, CancellationToken stop)
    {
        var progress = new KeyProgress("checked", total: null);
        try
        {
            while (await records.ReadAsync(stop) is not null)
            {
                progress.Add(1);
            }
        }
        catch (IOException exception)
        {
            throw new IOException($"{exception.Message}. Nothing was imported", exception);
        }

        return progress.Done;
    }
}
