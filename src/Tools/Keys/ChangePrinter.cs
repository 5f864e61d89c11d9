using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Tools.Keys.Lines;
using Keelson.Tools.Keys.Sources;

namespace Keelson.Tools.Keys;

/// <summary>Writes the changes of keys as they come, and says at its end where to go on.</summary>
internal sealed class ChangePrinter(OpenedStore source, LineOutput output, KeyFormat format)
{
    /// <summary>The first revision of which not all changes were written.</summary>
    private Revision _next;

    /// <param name="from">Null for the next revision.</param>
    /// <exception cref="FormatException">Nothing can come.</exception>
    public async Task RunAsync(KeyRange keys, Revision? from, CancellationToken stop)
    {
        // This also shows that the store responds, and that the user may read these keys.
        Revision current = (await source.Store.RangeAsync(new() { Keys = keys, CountOnly = true }, stop)).Revision;
        if (source.IsAtRest && from is null)
        {
            throw new FormatException(
                "expected a running program or a server, found a store in which nothing changes: add --from to see "
                + $"its history, which has the revisions {Math.Max(1, source.Store.CompactRevision)} to {current}");
        }

        _next = from ?? current.Next();
        if (!source.IsAtRest)
        {
            await Console.Error.WriteLineAsync(
                $"watching from revision {_next}; the store is at {current}", CancellationToken.None);
        }

        try
        {
            await WriteAllAsync(keys, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested && !source.IsAtRest)
        {
            await Console.Error.WriteLineAsync($"continue with --from {_next}", CancellationToken.None);
        }
        catch (Exception exception)
            when (exception is IOException or StoreException { Error: not StoreError.Compacted })
        {
            throw new IOException($"{exception.Message}; continue with --from {_next}", exception);
        }
    }

    private async Task WriteAllAsync(KeyRange keys, CancellationToken stop)
    {
        await foreach (WatchBatch batch in source.WatchAsync(keys, _next, stop))
        {
            foreach (WatchChange change in batch.Changes)
            {
                if (format == KeyFormat.Text)
                {
                    TextLines.Write(output.Buffer, change);
                }
                else
                {
                    JsonLines.Write(output.Buffer, change);
                }
            }

            await output.FlushAsync(stop);
            _next = Math.Max(_next, batch.Revision.Next());
        }
    }
}
