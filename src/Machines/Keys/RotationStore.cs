using System.Text;
using System.Text.Json;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Machines.Plans;

namespace Keelson.Machines.Keys;

/// <summary>
/// The plan of a rotation and the masters' reports, under keys of the store that the API does not serve.
/// </summary>
/// <remarks>Every call throws <see cref="IOException"/> if the store fails.</remarks>
internal sealed class RotationStore(IKeyValueStore store)
{
    private static readonly string ReportPrefix = $"{PlanKind.Rotation.Prefix}reports/";

    private readonly PlanKey _key = new(store, PlanKind.Rotation);

    public async Task<RotationState> ReadAsync(CancellationToken stop)
    {
        using RangeReply all = await _key.ReadAsync(stop);
        var state = new RotationState(null, default, [], all.Header.Revision);
        foreach (StoredValue each in all.Values)
        {
            if (each.Key.Span.SequenceEqual(_key.Bytes))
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
    public Task ReplaceAsync(RotationState read, RotationPlan? next, CancellationToken stop)
    {
        TxnOperation write = next is null
            ? new TxnOperation.DeleteRange(new DeleteRangeCommand(_key.All))
            : new TxnOperation.Put(new PutCommand(
                _key.Bytes, JsonSerializer.SerializeToUtf8Bytes(next, RotationJson.Default.RotationPlan)));
        return _key.WriteAsync(read.Version, [write], begins: read.Plan is null, stop);
    }

    /// <inheritdoc cref="ReplaceAsync"/>
    public Task ReportAsync(RotationState read, string master, RotationReport report, CancellationToken stop)
    {
        var put = new PutCommand(
            Encoding.UTF8.GetBytes(ReportPrefix + master),
            JsonSerializer.SerializeToUtf8Bytes(report, RotationJson.Default.RotationReport));
        return _key.WriteAsync(read.Version, [new TxnOperation.Put(put)], begins: false, stop);
    }

    /// <inheritdoc cref="PlanKey.WaitForChangeAsync"/>
    public Task WaitForChangeAsync(RotationState read, CancellationToken stop) =>
        _key.WaitForChangeAsync(read.Revision, stop);
}

/// <param name="Plan">Null if no rotation is under way.</param>
/// <param name="Version">The version of the plan.</param>
/// <param name="Reports">By the master's name.</param>
/// <param name="Revision">At which it was read.</param>
internal sealed record RotationState(
    RotationPlan? Plan, Revision Version, Dictionary<string, RotationReport> Reports, Revision Revision);
