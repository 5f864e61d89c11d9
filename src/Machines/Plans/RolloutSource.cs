using System.Net;
using System.Text.Json;
using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Plans;

/// <summary>Gets a machine's order and its files from the masters, whose certificates it checks.</summary>
internal sealed class RolloutSource(string directory, MachineRole role, TimeProvider time)
{
    private static readonly TimeSpan OrderTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A piece takes this long at about 0.3 Mbit/s.</summary>
    private static readonly TimeSpan PieceTimeout = TimeSpan.FromMinutes(1);

    /// <summary>For a node. Null if the cluster has no plan.</summary>
    /// <exception cref="IOException">No master responds.</exception>
    public async Task<RolloutOrder?> ReadOrderAsync(string name, CancellationToken stop)
    {
        using var links = new MachineLinks(directory, role);
        string path = $"{PlanKind.Upgrade.Path}/{RolloutPaths.Order}/{name}";
        byte[] page = await AskAnyAsync(ListMasters(links, []), path, OrderTimeout, stop);
        return page.Length == 0 ? null : JsonSerializer.Deserialize(page, RolloutJson.Default.RolloutOrder);
    }

    /// <inheritdoc cref="ReadOrderAsync" path="/exception"/>
    public async Task<SettingsOrder> ReadSettingsAsync(string name, CancellationToken stop)
    {
        using var links = new MachineLinks(directory, role);
        string path = $"{PlanKind.Settings.Path}/{RolloutPaths.Order}/{name}";
        byte[] page = await AskAnyAsync(ListMasters(links, []).ConvertAll(OrNothing), path, OrderTimeout, stop);
        return page.Length == 0
            ? SettingsOrder.None
            : JsonSerializer.Deserialize(page, RolloutJson.Default.SettingsOrder)!;
    }

    /// <exception cref="IOException">No master has the file, or what arrived has another hash.</exception>
    public async Task FetchAsync(Release release, ReleaseFile file, string target, CancellationToken stop)
    {
        using var links = new MachineLinks(directory, role);
        List<MasterQuery> masters = ListMasters(links, release.Servers);
        string unfinished = $"{target}.fetched{PrivateFiles.UnfinishedSuffix}";
        await using (FileStream copy = File.Create(unfinished))
        {
            while (copy.Length < file.Bytes)
            {
                string path = $"{PlanKind.Upgrade.Path}/{RolloutPaths.File}/{file.Hash}/{copy.Length}";
                byte[] piece = await AskAnyAsync(masters, path, PieceTimeout, stop);
                if (piece.Length == 0)
                {
                    break;
                }

                await copy.WriteAsync(piece, stop);
            }
        }

        if (ReleaseFile.HashOf(unfinished) is var hash && hash != file.Hash)
        {
            File.Delete(unfinished);
            throw new IOException($"the file from the masters has the SHA-256 {hash}, and the plan says {file.Hash}");
        }

        DurableFiles.Publish(unfinished, target);
    }

    /// <summary>The first change of settings allows nodes to ask for them.</summary>
    private static MasterQuery OrNothing(MasterQuery master) => async (path, end) =>
    {
        try
        {
            return await master(path, end);
        }
        catch (HttpRequestException refusal) when (refusal.StatusCode == HttpStatusCode.Forbidden)
        {
            return [];
        }
    };

    private List<MasterQuery> ListMasters(MachineLinks links, IEnumerable<string> known) => role == MachineRole.Arbiter
        ? [.. MasterQueries.OfMembers(directory, links)]
        : [.. MasterQueries.OfServers(directory, links, known)];

    /// <summary>The master that responds is asked first the next time.</summary>
    private async Task<byte[]> AskAnyAsync(
        List<MasterQuery> masters, string path, TimeSpan timeout, CancellationToken stop)
    {
        string? reason = null;
        foreach (MasterQuery master in masters.ToArray())
        {
            (byte[]? page, QueryFailure? error) =
                await TimedQuery.RunAsync(timeout, time, end => master(path, end)).WaitAsync(stop);
            if (page is not null)
            {
                masters.Remove(master);
                masters.Insert(0, master);
                return page;
            }

            reason = error?.Text ?? reason;
        }

        throw new IOException($"no master gives it what it needs ({reason ?? "none has it yet"})");
    }
}
