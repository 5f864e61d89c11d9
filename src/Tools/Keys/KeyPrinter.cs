using System.Buffers;
using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Tools.Keys.Lines;
using Keelson.Tools.Keys.Sources;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Keys;

/// <summary>Writes one key or many, all as of one revision and a page at a time.</summary>
internal sealed class KeyPrinter(OpenedStore source, LineOutput output, KeyFormat format)
{
    private const int KnownLeasesMax = 10_000;

    private readonly Dictionary<LeaseId, long> _ttlSeconds = [];

    /// <param name="revision">Null for the newest.</param>
    public async Task<int> GetAsync(Bytes key, Revision? revision, CancellationToken stop)
    {
        var query = new RangeQuery { Keys = KeyRange.Single(key), Revision = revision };
        RangeResult result = await source.Store.RangeAsync(query, stop);
        if (result.KeyValues is not [var found])
        {
            await Console.Error.WriteLineAsync(
                $"there is no key {EscapedText.Show(key)} at revision {revision ?? result.Revision}",
                CancellationToken.None);
            return ExitCode.NoSuchKey;
        }

        switch (format)
        {
            case KeyFormat.Raw:
                output.Buffer.Write(found.Value.Span);
                break;
            case KeyFormat.Text:
                EscapedText.WriteLines(output.Buffer, found.Value.Span);
                output.Buffer.Write("\n"u8);
                break;
            default:
                JsonLines.Write(output.Buffer, found, await FindTtlSecondsAsync(found.Lease, stop));
                break;
        }

        await output.FlushAsync(stop);
        return ExitCode.Success;
    }

    public Task ListAsync(RangeQuery query, CancellationToken stop) =>
        WriteAllAsync(query, isExact: format == KeyFormat.JsonLines, progress: null, stop);

    /// <summary>Returns what to tell the user.</summary>
    public async Task<string> ExportAsync(RangeQuery query, CancellationToken stop)
    {
        RangeResult all = await source.Store.RangeAsync(query with { CountOnly = true }, stop);
        query = query with { Revision = query.Revision ?? all.Revision };
        var progress = new KeyProgress("exported", all.Count);
        await WriteAllAsync(query, isExact: true, progress, stop);
        return $"exported {KeyProgress.Count(progress.Done)} as of revision {query.Revision}";
    }

    /// <param name="isExact">Whether the lines are for programs, and have the leases and the exact bytes.</param>
    private async Task WriteAllAsync(RangeQuery query, bool isExact, KeyProgress? progress, CancellationToken stop)
    {
        await foreach (KeyValue found in source.Store.EnumerateAsync(query, stop))
        {
            long? ttlSeconds = isExact ? await FindTtlSecondsAsync(found.Lease, stop) : null;
            if (format == KeyFormat.JsonLines)
            {
                JsonLines.Write(output.Buffer, found, ttlSeconds, withValue: !query.KeysOnly);
            }
            else if (query.KeysOnly)
            {
                TextLines.WriteKey(output.Buffer, found.Key);
            }
            else if (isExact)
            {
                TextLines.Write(output.Buffer, found, ttlSeconds);
            }
            else
            {
                TextLines.Show(output.Buffer, found);
            }

            progress?.Add(1);
            if (output.IsFull)
            {
                await output.FlushAsync(stop);
            }
        }

        await output.FlushAsync(stop);
    }

    /// <summary>Null for a key without a lease. Leases have no history, so this is the time that is left now.</summary>
    private async ValueTask<long?> FindTtlSecondsAsync(LeaseId lease, CancellationToken stop)
    {
        if (lease == 0)
        {
            return null;
        }

        if (!_ttlSeconds.TryGetValue(lease, out long seconds))
        {
            if (_ttlSeconds.Count == KnownLeasesMax)
            {
                _ttlSeconds.Clear();
            }

            seconds = _ttlSeconds[lease] = await source.ReadTtlSecondsAsync(lease, stop);
        }

        return seconds;
    }
}
