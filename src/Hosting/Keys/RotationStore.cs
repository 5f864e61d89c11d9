using System.Text;
using System.Text.Json;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.Hosting.Keys;

/// <summary>
/// The plan of a rotation and the masters' reports, under keys of the store that the API does not serve.
/// </summary>
/// <remarks>Every call throws <see cref="IOException"/> if the store fails.</remarks>
internal sealed class RotationStore(IKeyValueStore store)
{
    public const string Prefix = "/registry/masterkeys/";

    private const string ReportPrefix = $"{Prefix}reports/";

    private static readonly byte[] PlanKey = Encoding.UTF8.GetBytes($"{Prefix}plan");
    private static readonly KeyBounds All = KeyBounds.Prefix(Encoding.UTF8.GetBytes(Prefix));

    public async Task<RotationState> ReadAsync(CancellationToken stop)
    {
        using RangeReply all = Require(await store.RangeAsync(new RangeCommand(All), stop));
        var state = new RotationState(null, default, [], all.Header.Revision);
        foreach (StoredValue each in all.Values)
        {
            if (each.Key.Span.SequenceEqual(PlanKey))
            {
                RotationPlan? plan = JsonSerializer.Deserialize(each.Value.Span, RotationJson.Default.RotationPlan);
                state = state with { Plan = plan, Version = each.ModRevision };
            }
            else
            {
                state.Reports[Encoding.UTF8.GetString(each.Key.Span[ReportPrefix.Length..])] =
                    JsonSerializer.Deserialize(each.Value.Span, RotationJson.Default.RotationReport)!;
            }
        }

        return state;
    }

    /// <summary>Does nothing if somebody else has changed the plan meanwhile.</summary>
    /// <param name="next">Null ends the rotation.</param>
    public Task ReplaceAsync(RotationState read, RotationPlan? next, CancellationToken stop) => WriteAsync(
        read,
        next is null ? new TxnOperation.DeleteRange(new DeleteRangeCommand(All)) : new TxnOperation.Put(
            new PutCommand(PlanKey, JsonSerializer.SerializeToUtf8Bytes(next, RotationJson.Default.RotationPlan))),
        stop);

    /// <inheritdoc cref="ReplaceAsync"/>
    public Task ReportAsync(RotationState read, string master, RotationReport report, CancellationToken stop) =>
        WriteAsync(
            read,
            new TxnOperation.Put(new PutCommand(
                Encoding.UTF8.GetBytes(ReportPrefix + master),
                JsonSerializer.SerializeToUtf8Bytes(report, RotationJson.Default.RotationReport))),
            stop);

    /// <summary>Also returns if the watch ends.</summary>
    public async Task WaitForChangeAsync(RotationState read, CancellationToken stop)
    {
        var watch = new WatchCommand(KeyBounds.Single(PlanKey)) { Start = new Revision(read.Revision.Value + 1) };
        await foreach (WatchReply reply in store.WatchAsync(watch, stop))
        {
            if (reply.Events.Count > 0 || reply.End is not null)
            {
                return;
            }
        }
    }

    private static T Require<T>(RpcResult<T> result)
        where T : class =>
        result.IsOK ? result.Value : throw new IOException($"the store says: {result.Status.Message}");

    private async Task WriteAsync(RotationState read, TxnOperation write, CancellationToken stop) => Require(
        await store.TxnAsync(
            new() { Compares = [TxnCompare.ModRevisionIs(PlanKey, read.Version)], Success = [write] }, stop));
}

/// <param name="Plan">Null if no rotation is under way.</param>
/// <param name="Version">The version of the plan.</param>
/// <param name="Reports">By the master's name.</param>
/// <param name="Revision">At which it was read.</param>
internal sealed record RotationState(
    RotationPlan? Plan, Revision Version, Dictionary<string, RotationReport> Reports, Revision Revision);
