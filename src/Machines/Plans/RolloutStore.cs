using System.Text;
using System.Text.Json;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Etcd;

namespace Keelson.Machines.Plans;

/// <summary>The plan of the cluster's latest upgrade, or of its latest change of settings.</summary>
/// <remarks>Every call throws <see cref="IOException"/> if the store fails.</remarks>
internal sealed class RolloutStore(IKeyValueStore store, PlanKind kind)
{
    private readonly byte[] _settled = Encoding.UTF8.GetBytes($"{kind.Prefix}settled");

    public PlanKind Kind => kind;

    public PlanKey Key { get; } = new(store, kind);

    public async Task<StoredPlan> ReadAsync(CancellationToken stop)
    {
        using RangeReply reply = await Key.ReadAsync(stop);
        var read = new StoredPlan(kind, null, default, reply.Header.Revision);
        foreach (StoredValue found in reply.Values)
        {
            RolloutPlan plan = RolloutPlan.Parse(found.Value.Span);
            read = found.Key.Span.SequenceEqual(_settled)
                ? read with { Settled = plan.Release.Settings ?? [] }
                : read with { Plan = plan, Version = found.ModRevision };
        }

        return read;
    }

    /// <inheritdoc cref="PlanKey.WriteAsync" path="/returns|/exception"/>
    public Task<bool> ReplaceAsync(StoredPlan read, RolloutPlan next, CancellationToken stop)
    {
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(next, RolloutJson.Default.RolloutPlan);

        // The second key outlasts the next plan and a restore.
        byte[][] keys = next is { IsDecided: true, Release.Settings: not null } ? [Key.Bytes, _settled] : [Key.Bytes];
        return Key.WriteAsync(
            read.Version,
            [.. keys.Select(key => new TxnOperation.Put(new PutCommand(key, value)))],
            begins: next.IsBusy && read.Plan is not { IsBusy: true },
            stop);
    }

    /// <inheritdoc cref="PlanKey.WaitForChangeAsync"/>
    public Task WaitForChangeAsync(StoredPlan read, CancellationToken stop) =>
        Key.WaitForChangeAsync(read.Revision, stop);

    /// <summary>
    /// Returns once no upgrade may go back. Changes that the former program would not expect wait for this. A store
    /// that fails is asked again.
    /// </summary>
    public async Task WaitUntilSettledAsync(TimeProvider time, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                StoredPlan read = await ReadAsync(stop);
                if (read.Plan is not { MayGoBack: true })
                {
                    return;
                }

                await WaitForChangeAsync(read, stop);
            }
            catch (IOException)
            {
                // A store that fails is reported elsewhere.
            }

            await Task.Delay(RetryDelays.AfterFailure, time, stop);
        }
    }
}

/// <param name="Plan">Null if the cluster has had no such rollout.</param>
/// <param name="Version">The version of the plan.</param>
/// <param name="Revision">At which it was read.</param>
internal sealed record StoredPlan(PlanKind Kind, RolloutPlan? Plan, Revision Version, Revision Revision)
{
    /// <summary>The cluster's settings, as of the last change that can no longer go back.</summary>
    public IReadOnlyList<string> Settled { get; init; } = [];

    /// <summary>Asking a machine for this makes it read its order, unless it knows this version.</summary>
    public string NoticePath => $"{Kind.Path}/{RolloutPaths.Notice}/{Version.Value}";
}
