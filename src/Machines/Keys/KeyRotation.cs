using System.Security.Cryptography;
using Keelson.Client;
using Keelson.Hosting;
using Keelson.Hosting.Local;
using Keelson.Machines.Membership;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Keys;

/// <summary>
/// Leads a rotation through its stages, each once all masters have reached the one before. It keeps no state, so it can
/// be interrupted and repeated, also on another master or twice at once.
/// </summary>
internal sealed class KeyRotation(RotationStore store, RotationWait wait, string directory)
{
    /// <summary>The time for what follows by a watch, such as the CAs of aggregated API servers.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(2);

    /// <summary>Enough for a master that is just restarting.</summary>
    private static readonly TimeSpan BeginTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Called for each step: an administrator's credentials change on the way.</summary>
    public required Func<ApiClient> Connect { get; init; }

    /// <summary>The names of all masters, running or not; empty if only the one that reports can exist.</summary>
    public required Func<Task<IReadOnlyList<string>>> ListMasters { get; init; }

    /// <summary>The names of all arbiters, which take part in a rotation of the CAs.</summary>
    public Func<Task<IReadOnlyList<string>>> ListArbiters { get; init; } =
        static () => Task.FromResult<IReadOnlyList<string>>([]);

    public RotationChoices Choices { get; init; }

    private HostContext Context => wait.Context;

    /// <summary>Begins a rotation, or goes on with one of this kind, and returns at its end.</summary>
    /// <exception cref="IOException">A rotation of another kind is under way, or a step takes too long.</exception>
    public async Task RunAsync(RotationKind kind)
    {
        RotationState state = await ReadAsync();
        if (state.Plan is { } other && other.Kind != kind)
        {
            throw new IOException(
                $"another rotation is not finished: run `keelson rotate "
                + $"{(kind == RotationKind.CAs ? "secrets-key" : "cas")}`");
        }

        var first = new RotationPlan(RandomNumberGenerator.GetHexString(8, lowercase: true), kind, RotationStage.Begun);
        if (state.Plan is null)
        {
            await wait.DoAsync(() => store.ReplaceAsync(state, first, wait.Stop));
        }

        state = await ReadAsync();
        string? id = state.Plan?.Id;
        while (state.Plan is { } plan && plan.Id == id)
        {
            IReadOnlyList<string> masters = plan.Stage == RotationStage.Begun
                ? await BeginOrWithdrawAsync(state, plan)
                : await WaitForMastersAsync(plan, wait);
            RotationPlan? next =
                kind == RotationKind.CAs ? await StepCAsAsync(plan, masters) : await StepSecretsAsync(plan);
            await wait.DoAsync(() => store.ReplaceAsync(state, next, wait.Stop));
            state = await ReadAsync();
        }
    }

    private async Task<RotationState> ReadAsync()
    {
        RotationState? state = null;
        await wait.DoAsync(async () => state = await store.ReadAsync(wait.Stop));
        return state!;
    }

    /// <summary>
    /// No key has changed before all masters have answered. Without one of them the plan is withdrawn, because no
    /// machine could join for as long as it stood.
    /// </summary>
    private async Task<IReadOnlyList<string>> BeginOrWithdrawAsync(RotationState state, RotationPlan plan)
    {
        RotationWait brief = wait with
        {
            Timeout = wait.Timeout < BeginTimeout ? wait.Timeout : BeginTimeout,
            Outcome = "The rotation has not begun, and nothing was changed. It needs all masters"
                + (plan.Kind == RotationKind.CAs ? " and arbiters" : ""),
        };
        try
        {
            return await WaitForMastersAsync(plan, brief);
        }
        catch (IOException)
        {
            await wait.DoAsync(() => store.ReplaceAsync(state, null, wait.Stop));
            throw;
        }
    }

    /// <returns>Their names.</returns>
    private async Task<IReadOnlyList<string>> WaitForMastersAsync(RotationPlan plan, RotationWait patience)
    {
        IReadOnlyList<string> masters = [];
        await patience.UntilAsync(async () =>
        {
            RotationState now = await store.ReadAsync(wait.Stop);
            masters = await ListMasters() is [_, ..] named ? named
                : [now.Reports.Keys.FirstOrDefault("of this machine")];
            IReadOnlyList<string> arbiters = plan.Kind == RotationKind.CAs ? await ListArbiters() : [];
            return (from master in now.Plan?.Id == plan.Id ? masters.Concat(arbiters) : []
                    let report = now.Reports.GetValueOrDefault(master)
                    where report?.Id != plan.Id || report.Stage < plan.Stage || report.Error.Length > 0
                    select $"the {(arbiters.Contains(master) ? "arbiter" : "master")} {master}"
                        + (report is { Error: [_, ..] error } ? $": {error}"
                            : " (if it is down or older: start it, upgrade it, or remove it)")).FirstOrDefault();
        });
        return masters;
    }

    private async Task<RotationPlan> DistributeAsync(RotationPlan plan)
    {
        await Context.Output.WriteLineAsync("giving the new keys to all masters");
        // The line of a master's token has the old keys, and a removed machine may still have its own token.
        await DeleteTokensAsync(token => plan.Kind == RotationKind.CAs || JoinTokens.IsForMasters(token));
        Dictionary<string, string> entries = RotatedFiles.Create(plan, Context.Time.GetUtcNow());
        Dictionary<string, RotationReport> reports = (await ReadAsync()).Reports;
        Dictionary<string, byte[]> envelopes = reports
            .Where(report => report.Value.Id == plan.Id && report.Value.PublicKey.Length > 0)
            .ToDictionary(static report => report.Key, report => KeyEnvelope.Seal(entries, report.Value.PublicKey));
        foreach ((string name, RotationReport report) in reports)
        {
            if (plan.Kind == RotationKind.CAs && report.Id == plan.Id && report.ArbiterKey is { } key)
            {
                envelopes[name] = KeyEnvelope.Seal(
                    ArbiterFiles.Create(file => entries[file], Context.Time.GetUtcNow()),
                    Convert.FromBase64String(key));
            }
        }

        return plan with { Stage = RotationStage.Accepting, Envelopes = envelopes };
    }

    private Task DeleteTokensAsync(Func<Secret, bool> isAffected) => wait.DoAsync(async () =>
    {
        ApiClient client = Connect();
        foreach (Secret token in (await new JoinTokens(client).ListAsync()).Where(isAffected))
        {
            await client.DeleteAsync(token);
        }
    });

    private async Task<RotationPlan?> StepSecretsAsync(RotationPlan plan)
    {
        switch (plan.Stage)
        {
            case RotationStage.Begun:
                return await DistributeAsync(plan);
            case RotationStage.Accepting:
                return plan with { Stage = RotationStage.Signing };
            case RotationStage.Signing:
                await Context.Output.WriteLineAsync("encrypting all Secrets with the new key");
                await new SecretRewrite(Connect(), wait).RunAsync("", static _ => true);
                return plan with { Stage = RotationStage.Retired };
            default:
                return null;
        }
    }

    private async Task<RotationPlan?> StepCAsAsync(RotationPlan plan, IReadOnlyList<string> masters)
    {
        var clients = new ClientRenewal(Connect(), directory, masters, wait) { Choices = Choices };
        switch (plan)
        {
            case { Stage: RotationStage.Begun }:
                return await DistributeAsync(plan);
            case { Stage: RotationStage.Accepting }:
                await Context.Output.WriteLineAsync("giving the new CAs to all nodes and namespaces");
                await clients.UpdateNodesAsync(plan);
                await clients.WaitForNamespacesAsync();
                await Task.Delay(SettleTime, Context.Time, wait.Stop);
                return plan with { Stage = RotationStage.Signing };
            case { Stage: RotationStage.Signing, PodsAfter: null }:
                await Context.Output.WriteLineAsync("renewing the certificates of nodes, and the tokens in Secrets");
                await clients.UpdateNodesAsync(plan);
                await clients.RenewTokenSecretsAsync();
                return plan with { PodsAfter = await clients.WaitForNextSecondAsync() };
            case { Stage: RotationStage.Signing, PodsAfter: { } time }:
                await new PodRenewal(Connect(), time, wait).RunAsync(Choices);
                await Context.Output.WriteLineAsync("serving with the new CA");
                return plan with { Stage = RotationStage.Serving };
            case { Stage: RotationStage.Serving }:
                await Task.Delay(SettleTime, Context.Time, wait.Stop);
                await Context.Output.WriteLineAsync("removing the old CAs and the old key");
                return plan with { Stage = RotationStage.Retired };
            default:
                await clients.UpdateNodesAsync(plan);
                await clients.RetireAsync();
                await DeleteTokensAsync(_ => true);
                return null;
        }
    }
}

/// <summary>What a rotation of the CAs does about clients that cannot follow by themselves.</summary>
[Flags]
internal enum RotationChoices
{
    None = 0,

    /// <summary>Workloads get a rolling restart.</summary>
    RestartPods = 1,

    /// <summary>Nodes that are not ready, kubelets and old pods are left behind.</summary>
    Force = 2,
}
