using Keelson.Base;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Checks;

/// <summary>
/// Checks nodes together, since each needs others to talk to. A node talks to a few only, so the work
/// grows with the number of nodes, and not with that of their pairs.
/// </summary>
/// <param name="ask">Asks a node for a path. It returns null if the node does not know the path.</param>
internal sealed class NodeRound(Func<string, string, CancellationToken, Task<byte[]?>> ask, TimeProvider time)
{
    /// <summary>With these, all pairs of up to nine nodes are tried.</summary>
    public const int PeersMax = 4;

    /// <summary>A group is checked at once, so no node's check lapses while others take their time.</summary>
    private const int GroupSize = 31;

    private static readonly QueryFailure Unsupported =
        new("its release has no checks, or it is still starting", FailureKind.Unsupported);

    private readonly string _id = Guid.NewGuid().ToString("N");

    /// <summary>Lists the API's pods of a node; null to compare none.</summary>
    public Func<string, CancellationToken, Task<List<Pod>>>? ListPods { get; init; }

    /// <summary>Asks a master for a path; null to try no new Service.</summary>
    public Func<string, CancellationToken, Task<byte[]?>>? AskMaster { get; init; }

    /// <summary>That is the only costly part: the runtime starts processes, and writes megabytes.</summary>
    public bool StartsSandboxes { get; init; } = true;

    /// <summary>A machine needs its own time limit to find a failure, and then a little to respond.</summary>
    private static TimeSpan RequestTimeout => CheckPages.Patience * 2;

    public static async Task<(CheckPage? Page, QueryFailure? Error)> AskAsync(
        Func<CancellationToken, Task<byte[]?>> ask, TimeProvider time)
    {
        (CheckPage? page, QueryFailure? error) = await TimedQuery.RunAsync(
            RequestTimeout, time, async end => await ask(end) is { } bytes ? CheckPages.Read(bytes) : null);
        return (page, page is null ? error ?? Unsupported : null);
    }

    /// <summary>The nodes that follow one in a ring of all.</summary>
    public static IEnumerable<T> PeersOf<T>(IReadOnlyList<T> ring, int index) =>
        Enumerable.Range(index + 1, Math.Min(PeersMax, ring.Count - 1)).Select(next => ring[next % ring.Count]);

    /// <param name="names">The nodes to check.</param>
    /// <param name="partners">Further nodes, which only answer those.</param>
    /// <returns>Both kinds of nodes. A partner has no results.</returns>
    public async Task<CheckedMachine[]> RunAsync(IReadOnlyList<string> names, IReadOnlyList<string> partners)
    {
        List<CheckedMachine> all = [];
        foreach (string[] some in names.Chunk(GroupSize))
        {
            // The first node takes part in every group, so that no group is checked only within itself.
            all.AddRange(await RunGroupAsync(some, all.Count == 0 ? partners : [names[0]]));
        }

        return
        [
            .. from node in all
               group node by node.Name into same
               select same.First() with { Echoes = [.. same.SelectMany(static each => each.Echoes)] },
        ];
    }

    private async Task<CheckedMachine[]> RunGroupAsync(string[] names, IReadOnlyList<string> partners)
    {
        CheckedMachine[] begun = await ManyMachines.AskAsync(
            [.. names, .. partners], name => AskAsync(new CheckedMachine(name), CheckPages.Begin, _id));
        CheckedMachine[] ring = Array.FindAll(begun, static node => node.Echoes.Count > 0);
        Dictionary<string, string[]> echoes = ring.Index().ToDictionary(
            static each => each.Item.Name,
            each => PeersOf(ring, each.Index).SelectMany(static peer => peer.Echoes).ToArray());
        Task<CheckPage[]> followed = FollowNewServiceAsync(begun[..names.Length]);
        CheckedMachine[] done = await ManyMachines.AskAsync(
            begun[..names.Length], node => CheckAsync(node, echoes.GetValueOrDefault(node.Name, [])));
        done = [.. done.Zip(await followed, static (node, page) => node.With(page, error: null))];
        // A node that does not get this ends the check by itself a little later.
        await ManyMachines.AskAsync(
            Array.FindAll(begun, static node => node.Error is null), node => AskAsync(node, CheckPages.End, _id));
        return [.. done, .. begun[names.Length..].Select(static node => node with { Results = [], Error = null })];
    }

    /// <summary>A machine that fails to respond here fails to in its other checks too, which report that.</summary>
    /// <returns>A page for each node.</returns>
    private async Task<CheckPage[]> FollowNewServiceAsync(CheckedMachine[] nodes)
    {
        string[] echoes = [.. from node in nodes from echo in node.Echoes select $"{node.Name}={echo}"];
        CheckPage? offer = echoes.Length > 0 ? await QueryMasterAsync([CheckPages.Offer, .. echoes]) : null;
        if (offer is not { Results: [{ Target: var name }], Echoes: [var address] })
        {
            return Array.ConvertAll(nodes, _ => offer ?? CheckPage.Of());
        }

        CheckPage[] pages = await ManyMachines.AskAsync(nodes, async node =>
            (node.Echoes.Count > 0 ? (await QueryAsync(node.Name, CheckPages.Follow, _id, name, address)).Page : null)
            ?? CheckPage.Of());
        await QueryMasterAsync(CheckPages.Withdraw, name);
        return pages;
    }

    private async Task<CheckedMachine> CheckAsync(CheckedMachine node, string[] echoes)
    {
        if (node.Error is not null)
        {
            return node;
        }

        List<Task<(CheckPage? Page, QueryFailure? Error)>> tries =
            [QueryAsync(node.Name, [CheckPages.Run, _id, .. echoes])];
        if (StartsSandboxes)
        {
            tries.Add(QueryAsync(node.Name, CheckPages.Sandbox));
        }

        if (ListPods is not null)
        {
            node = await CompareAsync(node);
        }

        return (await Task.WhenAll(tries)).Aggregate(node, static (known, next) => known.With(next.Page, next.Error));
    }

    /// <summary>Looks again until no difference of the first look is left, or they have lasted too long.</summary>
    private async Task<CheckedMachine> CompareAsync(CheckedMachine node)
    {
        long started = time.GetTimestamp();
        PodDifference[]? lasting = null;
        while (true)
        {
            (CheckPage? page, QueryFailure? error) = await QueryAsync(node.Name, CheckPages.Pods);
            (List<Pod>? shown, error) = page is null
                ? (null, error)
                : await TimedQuery.RunAsync(RequestTimeout, time, end => ListPods!(node.Name, end));
            if (shown is null)
            {
                return node with { Error = error };
            }

            PodDifference[] now = PodTruth.Compare(shown, page!.Pods);
            lasting = [.. lasting?.Intersect(now) ?? now];
            if (lasting.Length == 0 || time.GetElapsedTime(started) > CheckPages.Patience)
            {
                ObjectKey[] crashing = [.. shown.Where(PodTruth.KeepsCrashing).Select(ObjectKey.Of)];
                return node with { Pods = page.Pods, Differences = lasting, Crashing = crashing };
            }

            await Task.Delay(RetryDelays.AfterFailure, time);
        }
    }

    private async Task<CheckedMachine> AskAsync(CheckedMachine node, params string[] path)
    {
        (CheckPage? page, QueryFailure? error) = await QueryAsync(node.Name, path);
        return node.With(page, error);
    }

    private Task<(CheckPage? Page, QueryFailure? Error)> QueryAsync(string node, params string[] path) =>
        AskAsync(end => ask(node, PathOf(path), end), time);

    private async Task<CheckPage?> QueryMasterAsync(params string[] path) =>
        AskMaster is null ? null : (await AskAsync(end => AskMaster(PathOf(path), end), time)).Page;

    private static string PathOf(string[] parts) =>
        string.Join('/', [CheckPages.Root, .. parts.Select(Uri.EscapeDataString)]);
}
