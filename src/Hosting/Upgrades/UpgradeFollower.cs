using System.Text.Json;
using System.Threading.Channels;
using Keelson.Base;
using Keelson.Hosting.Installation;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Status;

namespace Keelson.Hosting.Upgrades;

/// <summary>
/// A running machine's part in an upgrade. A master's notice only wakes it: what it does is in the order that it reads
/// itself. It leaves every change of the program to the <see cref="UpgradeGuard"/>, which outlives it.
/// </summary>
internal sealed class UpgradeFollower(
    UpgradeTarget target, string directory, string name, MachineRole role, TimeProvider time)
{
    private static readonly ExponentialBackoff Retries =
        new(RetryDelays.UntilOthersAct, RetryDelays.AfterLastingFailure);

    private readonly UpgradeFolder _folder = new();
    private readonly UpgradeSource _source = new(directory, role, time);
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private string? _noticed;

    /// <summary>Null unless a check is under way, which a restart begins again.</summary>
    private volatile UpgradeProgress? _checking;

    public string? Exclusion => target.Exclusion;

    public UpgradeProgress? Progress => Exclusion is null ? _checking ?? _folder.ReadState()?.Progress : null;

    private GuardUnit Guard => new(_folder, time);

    /// <param name="version">That of the plan.</param>
    public void Notify(string version)
    {
        if (Interlocked.Exchange(ref _noticed, version) != version)
        {
            _wake.Writer.TryWrite(true);
        }
    }

    /// <summary>Null if this machine does not have the file.</summary>
    public byte[]? ReadPiece(string hash, long offset) => Exclusion is null ? _folder.ReadPiece(hash, offset) : null;

    /// <param name="plans">Null on a node, which asks the masters.</param>
    public async Task RunAsync(UpgradeStore? plans, CancellationToken stop)
    {
        // The machine's start does not wait for this.
        await Task.Yield();
        if (Exclusion is null && Directory.Exists(_folder.Files))
        {
            _wake.Writer.TryWrite(true);
        }

        while (await _wake.Reader.ReadAsync(stop))
        {
            for (TimeSpan delay = default; Exclusion is null && !await TryFollowAsync(plans, stop);)
            {
                delay = Retries.After(delay);
                await Task.Delay(delay, time, stop);
            }
        }
    }

    /// <returns>False if it has to be tried again.</returns>
    private async Task<bool> TryFollowAsync(UpgradeStore? plans, CancellationToken stop)
    {
        try
        {
            if (_folder.ReadState() is { IsChanging: true })
            {
                await Guard.StartAsync();
                return false;
            }

            UpgradeOrder? order = plans is null
                ? await _source.ReadOrderAsync(name, stop)
                : (await plans.ReadAsync(stop)).Plan?.OrderFor(name);
            return await FollowAsync(order, stop);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            // The command shows the reason, and the status of a master shows whom an upgrade waits for.
            _checking = _checking is { } progress ? progress with { Reason = exception.Message } : null;
            return false;
        }
    }

    private async Task<bool> FollowAsync(UpgradeOrder? order, CancellationToken stop)
    {
        UpgradeState? state = _folder.ReadState() is { } known && known.Release.Id == order?.Release.Id ? known : null;
        switch (order, state)
        {
            case ({ Stage: UpgradeStage.Checking or UpgradeStage.Upgrading }, null):
                await PrepareAsync(order.Release, stop);
                return !order.HasTurn;
            case ({ Stage: UpgradeStage.Upgrading, HasTurn: true }, { Phase: UpgradePhase.Checked }):
                await BeginAsync(state);
                return false;
            case ({ Stage: UpgradeStage.Returning, HasTurn: true } or { Stage: UpgradeStage.Undone },
                { Phase: UpgradePhase.Upgraded, IsOver: false }):
                await _folder.ChangeAsync(static now => now?.TurnBack(reason: null), time);
                await Guard.StartAsync();
                return false;
            case (null or { Stage: UpgradeStage.Done or UpgradeStage.Undone }, _):
                return await FinishAsync();
            default:
                return true;
        }
    }

    private async Task PrepareAsync(Release release, CancellationToken stop)
    {
        if (_checking?.Id != release.Id)
        {
            _checking = new UpgradeProgress(release.Id, UpgradePhase.Checking, "");
        }

        if (!await EndGuardAsync())
        {
            throw new IOException("it is going back from an earlier upgrade");
        }

        var preparation = new UpgradePreparation(_folder, _source, time) { FetchesAll = role == MachineRole.Master };
        UpgradeState result =
            await preparation.RunAsync(new(release, UpgradePhase.Checking, target.Program, directory), stop);
        await _folder.ChangeAsync(_ => result, time);
        _checking = null;
    }

    /// <summary>All that going back needs is durable before the state lets the guard change anything.</summary>
    private async Task BeginAsync(UpgradeState state)
    {
        try
        {
            FileReplacement.CopyProgram(state.Program, _folder.Previous);
            if (state.Package is not null)
            {
                await new DebianPackage(time).SaveAsync(_folder.PreviousPackage);
            }

            await Guard.InstallAsync();
            bool hasNode = await new ServiceStart(directory, new HostContext(time)).IsNodeReadyAsync(name);
            state = state with { Phase = UpgradePhase.Trying, Node = hasNode ? name : null };
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            state = state with { Phase = UpgradePhase.Refused, Reason = exception.Message };
        }

        await _folder.ChangeAsync(_ => state, time);
        if (state.IsChanging)
        {
            await Guard.StartAsync();
        }
    }

    private async Task<bool> FinishAsync()
    {
        _checking = null;
        if (!await EndGuardAsync())
        {
            return false;
        }

        _folder.DeleteFiles();
        return true;
    }

    /// <returns>False if the guard has just begun to go back.</returns>
    private async Task<bool> EndGuardAsync()
    {
        if (_folder.ReadState() is not null
            && await _folder.ChangeAsync(static now => now?.End(), time) is { IsChanging: true })
        {
            return false;
        }

        await Guard.RemoveAsync();
        return true;
    }
}
