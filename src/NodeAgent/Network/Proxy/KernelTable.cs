using Keelson.Network;
using Keelson.Network.Rules;
using Keelson.Network.Services;
using Keelson.NodeAgent.Files;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>Keeps the kernel's table of one family as its rules say. Each change takes effect at once.</summary>
internal sealed class KernelTable(ProxyNode node, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// How often the whole table is rewritten. The listing shows no set elements, so only a rewrite restores those that
    /// others removed.
    /// </summary>
    private static readonly TimeSpan RewritePeriod = TimeSpan.FromHours(1);

    private readonly Tool _nft = new("nft", time);

    /// <summary>When everything was written; null if it is not known what the kernel has.</summary>
    private long? _writtenAt;

    public FamilyRules Rules { get; private set; } = new(node);

    public bool IsWritten => _writtenAt is not null;

    private IPFamily Family => Rules.Node.Family;

    /// <summary>Forgets all rules, for a node that has changed; the kernel keeps them until the next write.</summary>
    public void Reset(ProxyNode changed) => (Rules, _writtenAt) = (new FamilyRules(changed), null);

    /// <exception cref="IOException">The write failed, and the kernel's table is unchanged.</exception>
    public async Task WriteAsync(CancellationToken cancellation)
    {
        long? writtenAt = _writtenAt;
        _writtenAt = null;
        if (writtenAt is not null && await TryAsync(Rules.Table.TakeChanges(), cancellation))
        {
            _writtenAt = writtenAt;
        }
        else if (writtenAt is not null || Rules.IsNeeded)
        {
            if (!await TryAsync(Rules.Table.TakeAll(startsOver: false), cancellation))
            {
                await RunAsync(Rules.Table.TakeAll(startsOver: true).Change, cancellation);
            }

            _writtenAt = time.GetTimestamp();
        }
    }

    /// <summary>
    /// After a write, checks the kernel's table: repairs changes by others, and removes what is unused.
    /// </summary>
    /// <exception cref="IOException">The table cannot be read or written.</exception>
    public async Task CheckAsync(CancellationToken cancellation)
    {
        var listing = new TableListing(
            Family, await _nft.RunAsync(["--terse", "list", "ruleset", Family.Keyword], cancellation));
        if (_writtenAt is not { } writtenAt)
        {
            // Left over from an earlier run in which the cluster used this family.
            if (!listing.IsEmpty)
            {
                await RemoveAsync(cancellation);
            }

            return;
        }

        bool isWhole = listing.HasAll(Rules.Table.Items);
        if (!isWhole)
        {
            logger.TableChanged(Family.Keyword);
        }

        if (!isWhole || time.GetElapsedTime(writtenAt) > RewritePeriod)
        {
            _writtenAt = null;
            await WriteAsync(cancellation);
        }

        await TryAsync(new NftScript(Family).Remove(listing.FindUnused(Rules.Table.Items)).ToString(), cancellation);
    }

    public Task RemoveAsync(CancellationToken cancellation) =>
        RunAsync(new NftScript(Family).DeleteTable().ToString(), cancellation);

    private async Task<bool> TryAsync(TableScripts scripts, CancellationToken cancellation) =>
        await TryAsync(scripts.Preparation, cancellation) && await TryAsync(scripts.Change, cancellation);

    private async Task<bool> TryAsync(string script, CancellationToken cancellation)
    {
        try
        {
            await RunAsync(script, cancellation);
            return true;
        }
        catch (IOException exception)
        {
            logger.TransactionRefused(exception.Message);
            return false;
        }
    }

    /// <remarks>
    /// The script is in a file before nft starts: from a pipe, it would carry out the half that it got if this process
    /// died while writing.
    /// </remarks>
    private async Task RunAsync(string script, CancellationToken cancellation)
    {
        if (script.Length == 0)
        {
            return;
        }

        string path = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(path, script, cancellation);
            await _nft.RunAsync(["--file", path], cancellation);
        }
        finally
        {
            File.Delete(path);
        }
    }
}
